internal import Items

/// A quantity in the tables that runs can be compared by: a number's sum, or how often a text or an item occurs.
struct Measure: Hashable {
  /// Items whose table and key differ only in ids and times.
  struct Family: Hashable {
    var table: String
    var key: String
  }

  enum Form: Hashable {
    case item, sum, time
    case text(String)
  }

  var family: Family
  /// Empty for the item itself.
  var attribute = ""
  /// The way into a map or list.
  var path = ""
  var form = Form.item

  /// Stands for all measures of its attribute.
  var place: Measure { Measure(family: family, attribute: attribute) }
}

/// By how much a run changed each measure. It holds no zeros.
typealias DataEffect = [Measure: Double]

/// Hides what differs between two correct runs: random ids, times, and the counters of locks and retries. Pure.
struct DataMask {
  /// The words that every run without failures wrote or printed. Any other word may be random.
  private let words: Set<Substring>
  private let nowSeconds: Double

  private static let bookkeeping: Set<String> = [
    "version", "ver", "revision", "rev", "etag", "epoch", "generation", "fence", "fencing", "attempt", "attempts",
    "tries", "retry", "retries", "elapsed", "latency", "pid",
  ]

  init(_ references: [RunRecord], nowSeconds: Double) {
    let sets = references.map { run in
      let texts = run.changes.flatMap { [$0.item.table] + ($0.old?.texts ?? []) + ($0.new?.texts ?? []) }
      return Set((texts + run.attempts.flatMap(\.tables) + run.processes.map(\.output)).flatMap(Self.words))
    }
    words = sets.dropFirst().reduce(sets.first ?? []) { $0.intersection($1) }
    self.nowSeconds = nowSeconds
  }

  static func words(in text: String) -> [Substring] { text.split { !$0.isLetter && !$0.isNumber } }

  func masked(_ text: String) -> String {
    let hasTime = hasTime(text)
    var kept: [Substring] = []
    for word in Self.words(in: text) {
      let isFixed = words.contains(word) && !(hasTime && word.contains(where: \.isNumber))
      if isFixed { kept.append(word) } else if kept.last != "*" { kept.append("*") }
    }
    return kept.joined(separator: " ")
  }

  func family(of item: ItemName) -> Measure.Family {
    let parts = item.key.fields.map { masked($0.value.fields.first?.value.text ?? "") }
    return Measure.Family(table: masked(item.table), key: parts.joined(separator: "|"))
  }

  func effect(of changes: [VersionChange]) -> DataEffect {
    var effect = DataEffect()
    for change in changes {
      let item = Measure(family: family(of: change.item))
      let keys = change.item.key.fields.map(\.name)
      let same = Set(change.old?.fields ?? []).intersection(change.new?.fields ?? [])
      for case (let version?, let sign) in [(change.old, -1.0), (change.new, 1.0)] {
        effect[item, default: 0] += sign
        for field in version.fields where !keys.contains(field.name) && !same.contains(field) {
          let name = String(decoding: field.name, as: UTF8.self)
          if Self.isBookkeeping(name) { continue }
          let isFixed = Self.words(in: name).allSatisfy(words.contains)
          add(field.value, at: Measure(family: item.family, attribute: isFixed ? name : masked(name)), sign, &effect)
        }
      }
    }
    return effect.filter { abs($0.value) > 1e-6 }
  }

  private func add(_ value: JSONValue, at place: Measure, _ sign: Double, _ effect: inout DataEffect) {
    guard let typed = value.fields.first else { return }
    var (measure, amount) = (place, 1.0)
    switch String(decoding: typed.name, as: UTF8.self) {
    case "M":
      for field in typed.value.fields {
        let name = String(decoding: field.name, as: UTF8.self)
        measure.path = "\(place.path).\(masked(name))"
        if !Self.isBookkeeping(name) { add(field.value, at: measure, sign, &effect) }
      }
      return
    case "L", "SS", "NS", "BS":
      measure.path += "[]"
      for element in typed.value.elements ?? [] {
        let member = element.text == nil ? element : .object([.init(name: [typed.name[0]], value: element)])
        add(member, at: measure, sign, &effect)
      }
      return
    case "N":
      let number = typed.value.text.flatMap(Double.init) ?? 0
      (measure.form, amount) = seconds(of: number) == nil ? (.sum, number) : (.time, 1)
    case "S":
      let text = typed.value.text ?? ""
      measure.form = hasTime(text) && masked(text) == "*" ? .time : .text(masked(text))
    case "B": measure.form = .text(typed.value.text.flatMap { masked($0).contains("*") ? nil : $0 } ?? "*")
    default: measure.form = .text(value.compact)
    }
    effect[measure, default: 0] += sign * amount
  }

  /// Whether an attribute's value is or holds a time.
  func hasTime(_ value: JSONValue) -> Bool { value.texts.contains(where: hasTime) }

  private func hasTime(_ text: String) -> Bool {
    let parts = text.split(separator: ":")
    let hasClock = zip(parts, parts.dropFirst()).contains {
      ($0.suffix(2) + $1.prefix(2)).count(where: \.isNumber) == 4
    }
    // Random hexadecimal ids have long runs of digits too, so only whole words count.
    return hasClock
      || Self.words(in: text).contains { $0.count >= 10 && UInt64($0).flatMap { seconds(of: Double($0)) } != nil }
  }

  /// Nil unless the number can be a time of these years, in a unit from seconds to nanoseconds.
  func seconds(of number: Double) -> Double? {
    let year = 365.0 * 86_400
    return [1, 1e3, 1e6, 1e9].map { number / $0 }.first { (-year...11 * year).contains($0 - nowSeconds) }
  }

  /// `version`, `lock_version`, `retryCount`.
  static func isBookkeeping(_ name: String) -> Bool {
    let spaced = name.contains(where: \.isLowercase) ? name.map { $0.isUppercase ? " \($0)" : "\($0)" }.joined() : name
    return words(in: spaced.lowercased()).contains { bookkeeping.contains(String($0)) }
  }
}

extension JSONValue {
  /// All names and strings in it.
  var texts: [String] {
    if let text { return [text] }
    return elements?.flatMap(\.texts) ?? fields.flatMap { [String(decoding: $0.name, as: UTF8.self)] + $0.value.texts }
  }
}
