internal import Expressions
internal import Items
internal import TableKit

/// Names such as `get-orders` and `update-orders-status`.
enum PatternName {
  private typealias Traits = (Access, _ revealed: Set<AttributeName>) -> [String]

  /// Gives all patterns of one kind the same name. Kinds with one stem add words until they differ.
  ///
  /// - Parameter revealed: the only names of attributes that may be used.
  static func assign(to patterns: inout [Pattern], revealed: Set<AttributeName>) {
    let kinds = patterns.kinds
    var names = kinds.map { plain($0[0].kind.stem) }
    let tiers: [Traits] = [actions, modifiers, contents]
    for tier in tiers {
      let traits = kinds.map { kind in kind.flatMap(\.sample.accesses).flatMap { tier($0, revealed) } }
      for alike in Array(kinds.indices).groups(by: { names[$0] }) {
        for place in alike {
          let words = distinguishing(traits[place], from: alike.filter { $0 != place }.map { traits[$0] })
          names[place] = ([names[place]] + words.map(plain)).joined(separator: "-")
        }
      }
    }
    var taken = Set<String>()
    for (kind, name) in zip(kinds, names) {
      var numbered = name
      var number = 1
      while !taken.insert(numbered).inserted {
        number += 1
        numbered = "\(name)-\(number)"
      }
      for place in patterns.indices where patterns[place].kind == kind[0].kind { patterns[place].name = numbered }
    }
  }

  /// At most two of the traits: the one that the fewest rivals have, and one against those rivals.
  private static func distinguishing(_ traits: [String], from rivals: [[String]]) -> [String] {
    var rivals = rivals
    var words: [String] = []
    while words.count < 2 {
      let rated = traits.map { word in (word: word, rivals: rivals.filter { $0.contains(word) }) }
      guard let best = rated.min(by: { $0.rivals.count < $1.rivals.count }), best.rivals.count < rivals.count else {
        break
      }
      words.append(best.word)
      rivals = best.rivals
    }
    return words
  }

  private static func actions(_ access: Access, _ revealed: Set<AttributeName>) -> [String] {
    let ranges = [SeenPage.Form.prefix: "begins-with", .between: "between", .above: "above", .below: "below"]
    let range = access.page.bound.flatMap { ranges[$0.form] }
    let changed = access.changes.map(\.path.topLevelName).filter(revealed.contains)
    return changed.map(\.decoded) + [range, access.verb.rawValue].compactMap(\.self)
  }

  private static func modifiers(_ access: Access, _ revealed: Set<AttributeName>) -> [String] {
    var tested: [AttributeName] = []
    access.condition?.visitPaths { tested.append($0.topLevelName) }
    var words = access.projection.map(\.topLevelName).filter(revealed.contains).map(\.decoded)
    words += tested.filter(revealed.contains).map { (access.isRange ? "where-" : "if-") + $0.decoded }
    if access.condition != nil { words.append(access.isRange ? "filtered" : "conditional") }
    if !access.projection.isEmpty { words.append("projected") }
    if access.options["Select"]?.text == "COUNT" { words.append("count") }
    if access.options["ConsistentRead"]?.bool == true { words.append("consistent") }
    if access.options["ScanIndexForward"]?.bool == false { words.append("descending") }
    if access.options["ReturnValues"]?.text ?? "NONE" != "NONE" { words.append("returning") }
    return words
  }

  /// The prefixes of keys are hidden, so an attribute stands for a kind of item.
  private static func contents(_ access: Access, _ revealed: Set<AttributeName>) -> [String] {
    let items = [access.after ?? access.before ?? access.keyed] + access.page.rows.map(\.item)
    let names = items.flatMap { $0.elements.map(\.name) }
    let shown = revealed.subtracting(access.table.keys.map(\.name))
    return names.filter(shown.contains).map { "with-" + $0.decoded }
  }

  private static func plain(_ text: String) -> String {
    String(text.map { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") ? $0 : "_" })
  }
}
