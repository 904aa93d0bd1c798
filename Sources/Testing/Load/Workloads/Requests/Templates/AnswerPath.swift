internal import Items
internal import SampleData

/// A place in the answer to an earlier step, such as `list.Items[0].version.N+1`.
struct AnswerPath: Equatable {
  enum Component: Equatable {
    case member(String)
    /// Negative ones count from the end.
    case element(Int)
    case anyElement
  }

  /// Why a request cannot be made from the answers.
  enum Gap: Error {
    case nothingFound
    /// With the path as it was written.
    case unusable(String)
  }

  let text: String
  /// Nil: the element that a `repeat` is at.
  let step: Int?
  private(set) var components: [Component] = []
  private var formula: NumberFormula?

  /// Nil if the text is no path.
  init?(_ text: Substring, step: Int?, tablePrefix: String) {
    (self.text, self.step) = (String(text), step)
    var path = text.drop { $0 != "." }
    // A minus may be part of an attribute's name.
    let minus = path.lastIndex(of: "-").flatMap { path[..<$0].hasSuffix(".N") || path[..<$0] == ".Count" ? $0 : nil }
    if let start = minus ?? path.firstIndex(where: "/%+:".contains), let formula = NumberFormula(path[start...]) {
      self.formula = formula
      path = path[..<start]
    }
    for piece in path.split(separator: ".") {
      let words = piece.split(separator: "[", omittingEmptySubsequences: false)
      let isTable = step != nil && components == [.member("Responses")]
      components.append(.member((isTable ? tablePrefix : "") + words[0]))
      for word in words.dropFirst() {
        let place = Int(word.dropLast())
        guard word.last == "]", place != nil || word == "any]" else { return nil }
        components.append(place.map(Component.element) ?? .anyElement)
      }
    }
  }

  /// The type of attribute that it makes, if it leads to a bare value.
  var type: String? {
    if formula != nil || components == [.member("Count")] { return "N" }
    return RequestForm.types.keys.first { components.last == .member($0) }
  }

  /// - Parameter pick: decides which element `any` is.
  func json(in answer: JSONValue, pick: Int) throws(Gap) -> JSONValue {
    var json = answer
    for (depth, component) in components.enumerated() {
      if case .member(let name) = component {
        guard let inner = json.member(name) ?? json["M"]?.member(name) else {
          throw (depth == 0 && step != nil) || name == "Item" ? .nothingFound : .unusable(text)
        }
        json = inner
        continue
      }
      guard let elements = Self.elements(of: json, behind: components[..<depth].last) else { throw .unusable(text) }
      var place = pick % max(1, elements.count)
      if case .element(let given) = component { place = given < 0 ? elements.count + given : given }
      guard elements.indices.contains(place) else { throw .nothingFound }
      json = elements[place]
    }
    return json
  }

  /// Of a list or set, whether the path names its type or not. The members of a set get their type.
  static func elements(of json: JSONValue, behind last: Component?) -> [JSONValue]? {
    for type in ["S", "N", "B"] {
      guard let members = (last == .member(type + "S") ? json : json.member(type + "S"))?.elements else { continue }
      return members.map { .members([type: $0]) }
    }
    return (json["L"] ?? json).elements
  }

  /// Appends what ``json(in:pick:)`` found to a JSON string.
  func append(_ json: JSONValue, to bytes: inout [UInt8]) throws(Gap) {
    let bare = json["S"] ?? json["N"] ?? json["B"] ?? json
    guard let found = bare.text ?? bare.integer?.description else { throw .unusable(text) }
    guard let formula else {
      bytes += found.escapedForJSON
      return
    }
    if let number = Int(found), number.magnitude <= NumberFormula.operandMax {
      return bytes.append(number, by: formula)
    }
    guard formula.onlyAdds,
      let sum = try? Number(parsing: Array(found.utf8)) + Number(formula.offset)
    else { throw .unusable(text) }
    bytes.append(plain: sum.description)
  }
}

extension String {
  var escapedForJSON: [UInt8] { Array(JSONValue.text(self).serialized.dropFirst().dropLast()) }
}

extension [UInt8] {
  mutating func append(_ number: Int, by formula: NumberFormula) {
    let result = formula.apply(to: number)
    if result < 0 { append(UInt8(ascii: "-")) }
    append(decimal: UInt64(result.magnitude), digits: formula.width)
  }
}
