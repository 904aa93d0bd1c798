internal import Items
internal import PartiQL
internal import ReportKit
internal import Settings

extension AccessPattern {
  private static let requestKeys =
    DataOperation.allCases.map { SettingKey($0.rawValue, .any("a request"), default: "none", "As the API takes it.") }
    + [
      SettingKey("pages", .text("a number or 'all'"), default: "1", "How many pages are read at most."),
      SettingKey("expect", .texts("'condition' and 'conflict'"), default: "[]", "Refusals that are no errors."),
      SettingKey(
        "conflictPercentMax", .decimal(unit: "per cent", 0...100), default: "100",
        "Of the pattern's operations. Further conflicts are errors."),
    ]

  private static let variantKeys =
    [
      SettingKey("weight", .decimal(unit: "", 0...1e12), default: "1", "Its part of the operations."),
      SettingKey(
        "steps", .sections("requests"), default: "none", "Several requests. Each takes a name and the keys below."),
    ] + requestKeys

  static let keys =
    [
      SettingKey("name", .text("letters, digits, _ and -"), "What reports and assertions call it."),
      SettingKey(
        "variants", .sections("variants"), default: "none",
        "Several forms, which share its weight. Each takes the keys below."),
    ] + variantKeys

  private static let stepKeys =
    [SettingKey("name", .text("letters, digits, _ and -"), default: "none", "What later steps call its answer.")]
    + requestKeys

  /// One pattern, or one for each of its variants.
  static func all(in section: SettingsSection, besides taken: [String], _ compiler: TemplateCompiler)
    throws(SettingsError) -> [AccessPattern]
  {
    let name = try section.newName(besides: taken + ["all"], marks: "_-")
    guard section.has("variants") else { return [try AccessPattern(section, name: name, compiler)] }
    for key in variantKeys where key.name != "weight" && section.has(key.name) {
      throw section.refusal(of: key.name, "belongs into one of the 'variants'")
    }
    var variants: [AccessPattern] = []
    for entry in try section.sections("variants", keys: variantKeys) {
      variants.append(try AccessPattern(entry, name: name, compiler))
    }
    // Capacity is counted for each step of a pattern.
    let longest = variants.map(\.steps).max { $0.count < $1.count } ?? []
    guard variants.allSatisfy({ zip($0.steps, longest).allSatisfy { $0.isRead == $1.isRead } }) else {
      throw section.refusal(of: "variants", "mixes reads and writes in one step; make two patterns")
    }
    let sum = variants.reduce(0) { $0 + $1.weight }
    guard sum > 0 else { throw section.refusal(of: "variants", "lists none with a weight") }
    let scale = try section.decimal("weight") / sum
    for place in variants.indices { variants[place].weight *= scale }
    return variants
  }

  private init(_ section: SettingsSection, name: String, _ compiler: TemplateCompiler) throws(SettingsError) {
    self.name = name
    weight = try section.decimal("weight")
    var compiler = compiler
    var entries = [section]
    if section.has("steps") {
      for key in Self.requestKeys where section.has(key.name) {
        throw section.refusal(of: key.name, "belongs into one of the 'steps'")
      }
      entries = try section.sections("steps", keys: Self.stepKeys)
      guard !entries.isEmpty else { throw section.refusal(of: "steps", "lists none") }
    }
    for entry in entries {
      let step = try Step(entry, &compiler)
      compiler.scope.steps.append(step)
    }
    steps = compiler.scope.steps
  }
}

extension AccessPattern.Step {
  fileprivate init(_ section: SettingsSection, _ compiler: inout TemplateCompiler) throws(SettingsError) {
    let method = try section.onlyKey(of: DataOperation.allCases.map(\.rawValue), "a request")
    operation = DataOperation(rawValue: method)!
    let taken = compiler.scope.steps.compactMap(\.name) + ["each"]
    name = section.has("name") ? try section.newName(besides: taken, marks: "_-") : nil
    var source = section.needed(method)
    line = source.line
    // SDKs add a token, so that a retry is not applied twice. With a fixed one, only the first request would count.
    if operation.takesToken, source["ClientRequestToken"]?.text?.contains("{") != true {
      var token = source
      token.content = .scalar("{uuid}", quoted: true)
      let others = source.entries.filter { $0.key != "ClientRequestToken" }
      source.content = .mapping(others + [(key: "ClientRequestToken", line: line, value: token)])
    }
    compiler.scope.usesAnswers = false
    request = try compiler.compile(source, as: .of(operation), method)
    usesAnswers = compiler.scope.usesAnswers
    pagesMax = try Self.pages(section, operation)
    expected = try Self.expected(section)
    conflictShareMax = try section.decimal("conflictPercentMax") / 100
    if section.has("conflictPercentMax"), !expected.contains(.conflict) {
      throw section.refusal(of: "conflictPercentMax", "needs 'expect: [conflict]'")
    }
    answerMembers = operation.answerMembers(returnsValues: source["ReturnValues"]?.text ?? "NONE" != "NONE")
    isSelect = request.samples(compiler.scope.values, count: 32).allSatisfy { sample in
      RequestPart.all(in: JSONValue(filled: sample)).allSatisfy { (try? $0.statement())?.isSelect == true }
    }
  }

  private static func pages(_ section: SettingsSection, _ operation: DataOperation) throws(SettingsError) -> Int {
    guard operation.hasPages || !section.has("pages") else {
      throw section.refusal(of: "pages", "goes only with Query, Scan and ExecuteStatement")
    }
    let text = try section.text("pages")
    guard let pages = text == "all" ? Int.max : Int(text), pages > 0 else {
      throw section.refusal(of: "pages", "takes a number from 1, or 'all'")
    }
    return pages
  }

  private static func expected(_ section: SettingsSection) throws(SettingsError) -> ItemRefusals {
    var expected = ItemRefusals()
    for name in try section.texts("expect") {
      guard let refusal = [ItemRefusals.condition, .conflict].first(where: { $0.name == name }) else {
        throw section.refusal(of: "expect", "takes 'condition' and 'conflict', but has '\(name.prefix(60))'")
      }
      expected.insert(refusal)
    }
    return expected
  }
}
