internal import Items
internal import SampleData
internal import Settings

/// Makes templates of YAML, and refuses what does not have the API's form.
struct TemplateCompiler {
  /// How many draws of a value are checked.
  private static let samples = 32

  private static let repeatKeys = [
    SettingKey("repeat", .text("a count such as 5 or 1..25, or a list in an answer"), "The elements."),
    SettingKey("vary", .texts("names of values"), default: "[]", "Values that each element draws again."),
    SettingKey("each", .any("an element"), "The template of an element."),
  ]

  var scope: PlaceholderScope

  private var tablePrefix: String { scope.tablePrefix }

  /// - Parameter name: what errors call the source.
  mutating func compile(_ source: SettingsValue, as form: RequestForm, _ name: String) throws(SettingsError) -> Template
  {
    if source.entries.count == 1, case .scalar("", quoted: false) = source.entries[0].value.content {
      let key = source.entries[0].key
      throw scope.refusal(source.line, "'\(key)' has no value; a placeholder needs quotes, as in \"{\(key)}\"")
    }
    switch form {
    case .text: return try text(source, name).between("\"", "\"")
    case .table: return Template(json: "\"\(try table(source.text ?? "", line: source.line))\"")
    case .statement: return try statement(source, name)
    case .attribute: return try attribute(source, name)
    case .flag:
      return try text(source, name, takes: "true or false") { Bool($0) != nil }
    case .integer(let least):
      return try text(source, name, takes: "a whole number from \(least)") {
        Int($0) ?? -1 >= least && Int($0)?.description == $0
      }
    case .choice(let choices):
      return try text(source, name, takes: choices.joined(separator: " or ")) { choices.contains($0) }.between(
        "\"", "\"")
    case .list(let element):
      if let answer = try wholeAnswer(source) { return answer }
      return try list(source, of: element, name)
    case .map(let element):
      if let answer = try wholeAnswer(source) { return answer }
      return try object(source, name) { _ in element }
    case .byTable(let element): return try object(source, name, keysAreTables: true) { _ in element }
    case .structure(let needs, let takes): return try structure(source, name, needs: needs, takes: takes)
    case .oneOf(let members):
      guard source.entries.count == 1, let form = members[source.entries[0].key] else {
        throw scope.refusal(source.line, "'\(name)' takes one key of \(members.keys.sorted().joined(separator: ", "))")
      }
      return try object(source, name) { _ in form }
    case .unchecked, .dropped:
      if source.elements != nil { return try list(source, of: form, name) }
      guard let text = source.text else { return try object(source, name) { _ in form } }
      return Template(json: (source.plainJSON ?? .text(text)).compact)
    }
  }

  func table(_ name: String, line: Int) throws(SettingsError) -> String {
    guard !name.isEmpty, TableNameRule.allows(tablePrefix + name) else {
      throw scope.refusal(line, "a table's name \(TableNameRule.words), but is '\(name.prefix(60))'")
    }
    return tablePrefix + name
  }

  private func mismatch(_ source: SettingsValue, _ name: String, _ wanted: String) -> SettingsError {
    scope.refusal(source.line, "'\(name)' takes \(wanted), but is \(source.summary)")
  }

  private mutating func wholeAnswer(_ source: SettingsValue) throws(SettingsError) -> Template? {
    try scope.answerPath(source).map { Template(.answerJSON($0)) }
  }

  private mutating func text(_ source: SettingsValue, _ name: String) throws(SettingsError) -> Template {
    if case .scalar("", quoted: false) = source.content {
      throw scope.refusal(source.line, "'\(name)' is empty; a text that begins with # needs quotes")
    }
    guard let text = source.text else { throw mismatch(source, name, "a text") }
    return try scope.template(text, line: source.line)
  }

  private mutating func text(
    _ source: SettingsValue, _ name: String, takes wanted: String, _ fits: (String) -> Bool
  ) throws(SettingsError) -> Template {
    guard let text = source.plainJSON?.compact ?? source.text else { throw mismatch(source, name, wanted) }
    let template = try scope.template(text, line: source.line)
    guard samples(of: template).allSatisfy({ fits(String(decoding: $0, as: UTF8.self)) }) else {
      throw mismatch(source, name, wanted)
    }
    return template
  }

  private func samples(of template: Template) -> [[UInt8]] {
    template.samples(scope.values, count: Self.samples)
  }

  private mutating func statement(_ source: SettingsValue, _ name: String) throws(SettingsError) -> Template {
    var source = source
    if var text = source.text, let lead = text.firstRange(of: /(?i)(?:^|\s)(?:FROM|INTO|UPDATE)\s+"?/) {
      text.insert(contentsOf: tablePrefix, at: lead.upperBound)
      source.content = .scalar(text, quoted: true)
    }
    let template = try text(source, name)
    for case .answerText(let path) in template.parts {
      throw scope.refusal(source.line, "{\(path.text)} could change the statement; write ? and list it in Parameters")
    }
    for value in template.usedValues.map({ scope.values[$0] }) {
      guard case .choice(let choices) = value.form, choices.joined().contains(UInt8(ascii: "'")) else { continue }
      throw scope.refusal(source.line, "{\(value.name)} can hold a quote; write ? and list it in Parameters")
    }
    return template.between("\"", "\"")
  }

  private mutating func attribute(_ source: SettingsValue, _ name: String) throws(SettingsError) -> Template {
    if let path = try scope.answerPath(source) {
      guard let type = path.type else { return Template(.answerJSON(path)) }
      let inside = type == "N" ? Template(.answerText(path)).between("\"", "\"") : Template(.answerJSON(path))
      return inside.between("{\"\(type)\":", "}")
    }
    let usedAnswers = scope.usesAnswers
    scope.usesAnswers = false
    defer { scope.usesAnswers = scope.usesAnswers || usedAnswers }
    let template: Template
    switch (source.content, source.plainJSON) {
    case (_, .null?): template = Template(json: #"{"NULL":true}"#)
    case (_, .bool(let flag)?): template = Template(json: #"{"BOOL":\#(flag)}"#)
    case (.scalar, let number):
      template = try text(source, name).between(number == nil ? "{\"S\":\"" : "{\"N\":\"", "\"}")
    case (.sequence, _): template = try list(source, of: .attribute, name).between(#"{"L":"#, "}")
    case (.mapping(let entries), _) where entries.count == 1 && RequestForm.types[entries[0].key.uppercased()] != nil:
      template = try compile(source, as: .oneOf(RequestForm.types), name)
    case (.mapping, _): template = try compile(source, as: .item, name).between(#"{"M":"#, "}")
    }
    for sample in scope.usesAnswers ? [] : samples(of: template) {
      do {
        _ = try JSONReader.read(sample) { (reader) throws(ItemError) in try reader.readAttributeValue() }
      } catch {
        throw scope.refusal(source.line, "'\(name)': \(error.message.prefix(200))")
      }
    }
    return template
  }

  private mutating func structure(
    _ source: SettingsValue, _ name: String, needs: RequestForm.Members, takes: RequestForm.Members
  ) throws(SettingsError) -> Template {
    for entry in source.entries where needs[entry.key] == nil && takes[entry.key] == nil {
      let hint = PlaceholderScope.hint(entry.key, among: needs.keys.sorted() + takes.keys.sorted())
      let advice = entry.value.text == "" ? "; within braces a value with a comma takes quotes" : hint
      throw scope.refusal(entry.line, "'\(name)' has no member '\(entry.key)'\(advice)")
    }
    if let missing = needs.keys.sorted().first(where: { source[$0] == nil }) {
      throw scope.refusal(source.line, "'\(name)' needs the member '\(missing)'")
    }
    let lines = source.entries.map { "\"\($0.key)\":\($0.line)" }.joined(separator: ",")
    let note = needs.isEmpty ? nil : ",\"\(RequestPart.linesMember)\":{\(lines)}"
    return try object(source, name, note: note) { needs[$0] ?? takes[$0] ?? .dropped }
  }

  private mutating func object(
    _ source: SettingsValue, _ name: String, keysAreTables: Bool = false, note: String? = nil,
    form: (String) -> RequestForm
  ) throws(SettingsError) -> Template {
    guard case .mapping(let entries) = source.content else { throw mismatch(source, name, "keys with values") }
    var template = Template()
    for (key, line, value) in entries {
      if case .dropped = form(key) { continue }
      let member = keysAreTables ? Template(json: try table(key, line: line)) : try scope.template(key, line: line)
      template.append(contentsOf: member.between(template.parts.isEmpty ? "\"" : ",\"", "\":"))
      template.append(contentsOf: try compile(value, as: form(key), key))
    }
    if let note { template.append(.note(Array(note.utf8))) }
    return template.between("{", "}")
  }

  private mutating func list(_ source: SettingsValue, of form: RequestForm, _ name: String) throws(SettingsError)
    -> Template
  {
    guard let elements = source.elements else { throw mismatch(source, name, "a list") }
    var template = Template(json: "[")
    var (hasElement, usesAnswer) = (false, false)
    for element in elements {
      guard element["repeat"] != nil else {
        template.append(contentsOf: try compile(element, as: form, name).between("", ","))
        hasElement = true
        continue
      }
      let list = try repeated(element, of: form, name)
      if case .count(let range) = list.elements {
        hasElement = hasElement || range.lowerBound > 0
      } else {
        usesAnswer = true
      }
      template.append(.repeated(list))
    }
    let mayBeEmpty = if case .attribute = form { true } else { elements.isEmpty }
    guard mayBeEmpty || hasElement || usesAnswer else {
      throw scope.refusal(source.line, "'\(name)' must not be empty; let a repeat begin at 1")
    }
    template.append(.endOfList(needsElements: usesAnswer && !mayBeEmpty))
    return template
  }

  private mutating func repeated(
    _ source: SettingsValue, of form: RequestForm, _ name: String
  ) throws(SettingsError) -> Template.Repeat {
    let section = try SettingsSection(source, file: scope.file, keys: Self.repeatKeys)
    let outer = (scope.hasNumber, scope.hasEach)
    defer { (scope.hasNumber, scope.hasEach) = outer }
    let elements: Template.Repeat.Elements
    if let count = ShapeText.range(try section.text("repeat"), within: 0...Template.Repeat.elementsMax) {
      elements = .count(count)
    } else if let path = try scope.answerPath(section.needed("repeat")) {
      elements = .answer(path)
      scope.hasEach = true
    } else {
      throw section.refusal(
        of: "repeat", "takes a count up to \(Template.Repeat.elementsMax), such as 5 or 1..25, or a list in an answer")
    }
    var varied: [Int] = []
    for name in try section.texts("vary") {
      varied.append(try scope.place(ofValue: name, line: section.line(of: "vary")))
    }
    // A pattern varies with its parts, and they with it.
    let parts = scope.values.map { value -> [Int] in
      if case .pattern(let text) = value.form { text.usedValues } else { [] }
    }
    for place in parts.indices.reversed() where varied.contains(place) { varied += parts[place] }
    for place in parts.indices where parts[place].contains(where: varied.contains) { varied.append(place) }
    scope.hasNumber = true
    let each = try compile(section.needed("each"), as: form, name)
    let list = Template.Repeat(elements: elements, varied: varied, each: each.between("", ","))
    try Template(.repeated(list)).checkSize(scope, line: source.line)
    return list
  }
}

extension SettingsValue {
  /// The number, flag or null that YAML sees in it.
  fileprivate var plainJSON: JSONValue? {
    guard case .scalar(let text, quoted: false) = content else { return nil }
    return isNull ? .null : try? JSONValue(parsing: Array(text.lowercased().utf8))
  }
}

extension SettingsSection {
  /// The value of a key that has no default.
  func needed(_ name: String) -> SettingsValue {
    guard let value = value(name) else { fatalError("The required setting '\(name)' was not checked.") }
    return value
  }
}
