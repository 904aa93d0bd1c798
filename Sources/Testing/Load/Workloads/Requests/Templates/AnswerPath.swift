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
  init?(_ text: Substring, step: Int?) {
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
      components.append(.member(String(words[0])))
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
    return ["S", "N", "B"].first { components.last == .member($0) }
  }

  /// - Parameter pick: decides which element `any` is.
  func json(in answer: JSONValue, pick: Int) throws(Gap) -> JSONValue {
    var json = answer
    for (depth, component) in components.enumerated() {
      let count = json.elements?.count ?? 0
      let inner: JSONValue? =
        switch component {
        case .member(let name): json.member(name)
        case .element(let place): json[place < 0 ? count + place : place]
        case .anyElement: json[pick % max(1, count)]
        }
      guard let inner else {
        guard case .member(let name) = component else { throw json.elements == nil ? .unusable(text) : .nothingFound }
        throw (depth == 0 && step != nil) || name == "Item" ? .nothingFound : .unusable(text)
      }
      json = inner
    }
    return json
  }

  /// Appends what ``json(in:pick:)`` found to a JSON string.
  func append(_ json: JSONValue, to bytes: inout [UInt8]) throws(Gap) {
    let bare = json["S"] ?? json["N"] ?? json["B"] ?? json
    guard let found = bare.text ?? bare.integer?.description else { throw .unusable(text) }
    guard let formula else {
      bytes += found.escapedForJSON
      return
    }
    guard let number = Int(found) else { throw .unusable(text) }
    bytes.append(number, by: formula)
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
