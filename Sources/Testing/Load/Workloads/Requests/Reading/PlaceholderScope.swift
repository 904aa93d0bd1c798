internal import Items
internal import SampleData
internal import Settings

/// Reads texts with placeholders. It knows the names that they may use at one place of a file.
struct PlaceholderScope {
  static let builtInNames = ["number", "unique", "uuid", "now", "letters", "digits", "bytes", "filler", "next", "each"]

  let file: String
  let tablePrefix: String
  let counters = SharedCounters()
  var values: [NamedValue] = []
  /// The earlier steps of the pattern.
  var steps: [AccessPattern.Step] = []
  var hasNumber = false
  var hasEach = false
  /// Whether a text has used an answer.
  var usesAnswers = false

  func refusal(_ line: Int, _ message: String) -> SettingsError { SettingsError(file: file, line: line, message) }

  /// The end of a message about an unknown name.
  static func hint(_ name: String, among known: [String]) -> String {
    NearestName.of(name, among: known).map { "; did you mean '\($0)'?" }
      ?? (known.isEmpty ? "" : "; known are \(known.joined(separator: ", "))")
  }

  func place(ofValue name: String, line: Int) throws(SettingsError) -> Int {
    if let place = values.firstIndex(where: { $0.name == name }) { return place }
    throw refusal(line, "'\(name)' is none of the earlier 'values'" + Self.hint(name, among: values.map(\.name)))
  }

  /// The inside of a JSON string.
  mutating func template(_ text: String, line: Int) throws(SettingsError) -> Template {
    var template = Template()
    var rest = text[...]
    while !rest.isEmpty {
      let plain = rest.prefix { $0 != "{" && $0 != "}" }
      if !plain.isEmpty {
        template.append(.bytes(String(plain).escapedForJSON))
        rest = rest[plain.endIndex...]
      } else if rest.hasPrefix("{{") || rest.hasPrefix("}}") {
        template.append(json: String(rest.prefix(1)))
        rest = rest.dropFirst(2)
      } else {
        guard rest.first == "{", let end = rest.firstIndex(of: "}") else {
          throw refusal(line, "a '\(rest.prefix(1))' has no partner; write {{ and }} for plain braces")
        }
        template.append(try placeholder(rest[..<end].dropFirst(), line: line))
        rest = rest[end...].dropFirst()
      }
    }
    return template
  }

  /// Nil unless the text is one placeholder, which names a part of an answer.
  mutating func answerPath(_ source: SettingsValue) throws(SettingsError) -> AnswerPath? {
    guard let text = source.text, text.first == "{" else { return nil }
    let parts = try template(text, line: source.line).parts
    guard parts.count == 1, case .answerText(let path) = parts[0] else { return nil }
    return path
  }

  private mutating func placeholder(_ text: Substring, line: Int) throws(SettingsError) -> Template.Part {
    let stem = text.prefix { $0 != "." }
    if stem == "each" || (stem != text && steps.contains { $0.name == String(stem) }) {
      return .answerText(try path(text, from: String(stem), line: line))
    }
    let name = String(text.prefix { $0.isLetter || $0.isNumber || $0 == "_" })
    let rest = text.dropFirst(name.count)
    if let alphabet = Template.Alphabet(rawValue: name) {
      guard rest.first == ":", let length = ShapeText.range(String(rest.dropFirst()), within: 0...ItemSize.bytesMax)
      else {
        throw refusal(line, "{\(text)} needs a length up to \(ItemSize.bytesMax), as in {\(name):8} or {\(name):5..40}")
      }
      return .random(alphabet, length: length)
    }
    if name == "next", rest.first == ":" { return .next(String(rest.dropFirst()), counters) }
    if text == "uuid" { return .uuid }
    if text == "now" { return .now }
    let counter: Template.Counter
    if let place = values.firstIndex(where: { $0.name == name }) {
      guard case .whole = values[place].form else {
        if rest.isEmpty { return .value(place) }
        throw refusal(line, "{\(text)}: only a range of whole numbers takes a formula")
      }
      counter = .value(place)
    } else if name == "unique" || (name == "number" && hasNumber) {
      counter = name == "unique" ? .unique : .place
    } else {
      throw refusal(line, "{\(text.prefix(60))} " + whyUnknown(name, isPath: stem != text))
    }
    guard let formula = NumberFormula(rest) else {
      throw refusal(
        line, "{\(text)}: a formula has the parts of {\(name)/10%7+100:6}, in this order and without spaces")
    }
    return .number(counter, formula)
  }

  private func whyUnknown(_ name: String, isPath: Bool) -> String {
    if name.isEmpty { return "is no placeholder; write {{ and }} for plain braces" }
    if name == "number" { return "counts only items and the elements of a 'repeat'; use a named value, or {unique}" }
    if isPath { return "names no earlier step" + Self.hint(name, among: steps.compactMap(\.name)) }
    return "names no value" + Self.hint(name, among: values.map(\.name) + Self.builtInNames)
  }

  private mutating func path(_ text: Substring, from name: String, line: Int) throws(SettingsError) -> AnswerPath {
    let step = steps.firstIndex { $0.name == name }
    guard step != nil || hasEach else { throw refusal(line, "{\(text)} needs a 'repeat' over an answer around it") }
    guard let path = AnswerPath(text, step: step, tablePrefix: tablePrefix) else {
      throw refusal(line, "{\(text)} is no path; brackets take a number or 'any', as in {\(name).Items[0].id}")
    }
    usesAnswers = true
    guard let step else { return path }
    steps[step].isUsed = true
    let members = steps[step].answerMembers
    guard members.contains(where: { path.components.first == .member($0) }) else {
      let found =
        members.isEmpty ? "nothing; a single write needs ReturnValues" : "only " + members.joined(separator: ", ")
      throw refusal(line, "{\(text)}: the answer to '\(name)' has \(found)")
    }
    return path
  }
}
