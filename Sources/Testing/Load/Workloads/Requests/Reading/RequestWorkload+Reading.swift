internal import Items
internal import Settings
internal import TableKit

extension RequestWorkload {
  private static let itemsMax = 1_000_000_000
  /// Each has histograms of its own.
  private static let patternsMax = 500

  static let settingKeys = [
    SettingKey("tables", .sections("CreateTable requests"), default: "[]", "Tables to create. All others must exist."),
    SettingKey("tablePrefix", .text("letters, digits and _"), default: "\"\"", "Goes before the name of every table."),
    SettingKey("values", .sections("values"), default: "[]", "Values that are drawn once for an operation or item."),
    SettingKey("items", .sections("groups of items"), default: "[]", "Items that are put before the load."),
    SettingKey("patterns", .sections("patterns"), "The requests."),
  ]

  private static let groupKeys = [
    SettingKey("table", .text("a table's name"), "Their table."),
    SettingKey("for", .texts("names of values"), default: "[]", "Each combination of these values gets items."),
    SettingKey("count", .integer(unit: "items", 1...itemsMax), default: "1", "The items of each combination."),
    SettingKey("item", .any("attributes"), "The template of an item."),
  ]

  static var printConfig: [String] {
    [("values", NamedValue.keys), ("items", groupKeys), ("patterns", AccessPattern.keys)].map {
      SettingKey.documentation($1, title: "Each of '\($0)'")
    }
  }

  init(_ section: SettingsSection) throws(SettingsError) {
    let prefix = section.has("tablePrefix") ? try section.anyText("tablePrefix") : ""
    guard prefix.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") }) else {
      throw section.refusal(of: "tablePrefix", "takes only letters, digits and _")
    }
    var compiler = TemplateCompiler(scope: PlaceholderScope(file: section.file, tablePrefix: prefix))
    if let tables = section.value("tables") {
      for table in tables.elements ?? [tables] { try define(table, compiler) }
    }
    for entry in try section.sections("values", keys: NamedValue.keys) {
      values.append(try NamedValue.read(entry, &compiler.scope))
      compiler.scope.values = values
    }
    for entry in try section.sections("items", keys: Self.groupKeys) { groups.append(try group(entry, compiler)) }
    for entry in try section.sections("patterns", keys: AccessPattern.keys) {
      patterns += try AccessPattern.all(in: entry, besides: kinds, compiler)
    }
    patterns.removeAll { $0.weight == 0 }
    guard (1...Self.patternsMax).contains(kinds.count) else {
      throw section.refusal(of: "patterns", "needs 1 to \(Self.patternsMax) patterns with a weight")
    }
    let used = try WorkloadCheck(workload: self, file: section.file, designs: definitions.compactMap(TableDesign.init))
      .run()
    tableNames += used.keys.sorted().filter { !tableNames.contains($0) }
  }

  private mutating func define(_ source: SettingsValue, _ compiler: TemplateCompiler) throws(SettingsError) {
    guard source["Table"] == nil, source["TableStatus"] == nil else {
      throw compiler.scope.refusal(
        source.line, "this describes a table, but 'tables' takes CreateTable requests; an existing table needs no entry"
      )
    }
    var (compiler, filler) = (compiler, TemplateFiller([]))
    var request = JSONValue(filled: filler.filled(try compiler.compile(source, as: .createTable, "tables")))
    if request["BillingMode"] == nil, request["ProvisionedThroughput"] == nil {
      request = request.setting(["BillingMode": .text("PAY_PER_REQUEST")])
    }
    guard let design = TableDesign(request) else {
      throw compiler.scope.refusal(
        source.line, "each KeySchema needs a HASH key, and each key an entry in AttributeDefinitions")
    }
    guard !tableNames.contains(design.name) else {
      throw compiler.scope.refusal(source.line, "the table \(design.name) is defined twice")
    }
    definitions.append(request)
    tableNames.append(design.name)
  }

  private func group(_ section: SettingsSection, _ compiler: TemplateCompiler) throws(SettingsError) -> ItemGroup {
    var compiler = compiler
    compiler.scope.hasNumber = true
    var group = ItemGroup(
      table: try compiler.table(section.text("table"), line: section.line(of: "table")), combined: [],
      count: try section.integer("count"), item: try compiler.compile(section.needed("item"), as: .item, "item"),
      line: section.line(of: "item"))
    for name in try section.texts("for") {
      let place = try compiler.scope.place(ofValue: name, line: section.line(of: "for"))
      guard values[place].family != nil else {
        throw section.refusal(of: "for", "takes values with a range or choices, and '\(name)' has neither")
      }
      guard values[place].numbers.count <= Self.itemsMax / group.count else {
        throw section.refusal(of: "for", "makes more than \(Self.itemsMax) items")
      }
      group.combined.append(place)
      group.count *= values[place].numbers.count
    }
    return group
  }
}
