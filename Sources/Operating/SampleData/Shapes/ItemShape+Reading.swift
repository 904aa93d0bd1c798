internal import Items
public import Settings

extension ItemShape {
  /// The list of attributes as a key of the group that has it.
  public static let settingKey = SettingKey(
    "attributes", .sections("attributes (name, type, …)"), default: "none",
    "The attributes of an item, and how their values are made.")

  private static let valueLengthMax = 300_000
  private static let elementsMax = 1_000

  /// What each of the attributes takes.
  public static let keys: [SettingKey] = [
    SettingKey("name", .text("a text of 1 to 255 bytes"), "The attribute's name."),
    SettingKey("type", .choice(ShapeValueType.allCases.map(\.rawValue)), default: "S", "As DynamoDB calls it."),
    SettingKey(
      "pattern", .text("a text with placeholders, such as ORDER#{number:6}"), default: "none",
      "For S and N. \(ValuePattern.help)."),
    SettingKey("choices", .texts("values"), default: "[]", "For S and N: values to pick from, all equally likely."),
    SettingKey(
      "time", .text("a range such as -30d..now, in s, m, h or d"), default: "none",
      "For S and N: a time relative to the item's creation. S looks like 2026-03-01T08:30:00Z, N is seconds."),
    SettingKey(
      "format", .choice(TimeShape.Format.allCases.map(\.rawValue)), default: "timestamp",
      "The format of a time. Numbers take seconds (their default) or milliseconds since 1970."),
    SettingKey("range", .text("numbers such as 1..100 or 0.50..99.99"), default: "0..1000000", "For N."),
    SettingKey(
      "length", .text("bytes, such as 12 or 5..40"), default: "12",
      "For B and S (random letters and digits), if no other key defines the value."),
    SettingKey("count", .text("elements, such as 3 or 1..5"), default: "1..3", "For SS, NS and L."),
    SettingKey(
      "attributes", .sections("attributes"), default: "none", "For M, and for an L of maps: the nested attributes."),
    SettingKey("share", .decimal(unit: "", 0.000_001...1), default: "1", "The share of the items that have it."),
  ]

  /// For `--print-config`.
  public static var printConfig: String { SettingKey.documentation(keys, title: "Each of 'attributes'") }

  /// Reads the list `attributes` of a group that knows ``settingKey``.
  public init(_ section: SettingsSection) throws(SettingsError) {
    attributes = try Self.list(section, known: [], isNested: false)
    guard !attributes.isEmpty else { throw section.refusal(of: "attributes", "lists none") }
  }

  /// - Parameter known: what patterns may refer to; attributes within a map are not among them.
  fileprivate static func list(
    _ section: SettingsSection, known: [String], isNested: Bool
  ) throws(SettingsError) -> [AttributeShape] {
    var shapes: [AttributeShape] = []
    var known = known
    for entry in try section.sections("attributes", keys: keys) {
      let shape = try AttributeShape(entry, known: known)
      guard !shapes.contains(where: { $0.name == shape.name }) else {
        throw entry.refusal(of: "name", "is '\(shape.name)' a second time")
      }
      shapes.append(shape)
      if !isNested, shape.value.text != nil { known.append(shape.name) }
    }
    return shapes
  }

  fileprivate static func length(_ section: SettingsSection) throws(SettingsError) -> ClosedRange<Int> {
    let text = try section.text("length")
    guard let range = ShapeText.range(text, within: 0...valueLengthMax) else {
      throw section.refusal(of: "length", "is 0 to \(valueLengthMax) bytes, such as 12 or 5..40, and not '\(text)'")
    }
    return range
  }

  fileprivate static func count(
    _ section: SettingsSection, from least: Int
  ) throws(SettingsError) -> ClosedRange<Int> {
    let text = try section.text("count")
    guard let range = ShapeText.range(text, within: least...elementsMax) else {
      throw section.refusal(of: "count", "is \(least) to \(elementsMax), such as 3 or 1..5, and not '\(text)'")
    }
    return range
  }
}

/// The data types of DynamoDB that a shape can have.
private enum ShapeValueType: String, CaseIterable {
  case string = "S"
  case number = "N"
  case binary = "B"
  case flag = "BOOL"
  case stringSet = "SS"
  case numberSet = "NS"
  case list = "L"
  case map = "M"

  /// What says how a value is made; at most one of them is given.
  static let makers = ["pattern", "choices", "time", "range", "length", "attributes"]

  var allowed: [String] {
    switch self {
    case .string: ["pattern", "choices", "time", "format", "length"]
    case .number: ["pattern", "choices", "time", "format", "range"]
    case .binary: ["length"]
    case .flag: []
    case .stringSet: ["pattern", "choices", "time", "format", "length", "count"]
    case .numberSet: ["pattern", "choices", "time", "format", "range", "count"]
    case .list: ["pattern", "choices", "time", "format", "length", "attributes", "count"]
    case .map: ["attributes"]
    }
  }
}

extension AttributeShape {
  fileprivate init(_ section: SettingsSection, known: [String]) throws(SettingsError) {
    name = try section.text("name")
    guard name.utf8.count <= 255 else { throw section.refusal(of: "name", "is longer than 255 bytes") }
    perMillion = UInt64((try section.decimal("share") * 1e6).rounded())
    let type = try section.choice("type", as: ShapeValueType.self)
    for key in ItemShape.keys.map(\.name).dropFirst(2) where key != "share" && section.has(key) {
      guard type.allowed.contains(key) else {
        throw section.refusal(of: key, "cannot be used with the type \(type.rawValue)")
      }
    }
    let makers = ShapeValueType.makers.filter { section.has($0) }
    guard makers.count <= 1 else {
      throw section.refusal(of: makers[1], "and '\(makers[0])' both say what '\(name)' is: take one of them")
    }
    value = try ValueShape(section, type, known)
  }
}

extension ValueShape {
  fileprivate init(_ section: SettingsSection, _ type: ShapeValueType, _ known: [String]) throws(SettingsError) {
    switch type {
    case .string: self = .string(try TextShape(section, isNumber: false, known))
    case .number: self = .number(try TextShape(section, isNumber: true, known))
    case .binary: self = .binary(length: try ItemShape.length(section))
    case .flag: self = .flag
    case .stringSet:
      self = .stringSet(try TextShape(section, isNumber: false, known), count: try ItemShape.count(section, from: 1))
    case .numberSet:
      self = .numberSet(try TextShape(section, isNumber: true, known), count: try ItemShape.count(section, from: 1))
    case .list:
      let element: ValueShape =
        section.has("attributes")
        ? .map(try ItemShape.list(section, known: known, isNested: true))
        : .string(try TextShape(section, isNumber: false, known))
      self = .list(of: element, count: try ItemShape.count(section, from: 0))
    case .map: self = .map(try ItemShape.list(section, known: known, isNested: true))
    }
  }
}

extension TextShape {
  fileprivate init(_ section: SettingsSection, isNumber: Bool, _ known: [String]) throws(SettingsError) {
    if section.has("format"), !section.has("time") { throw section.refusal(of: "format", "goes with 'time' only") }
    if section.has("pattern") {
      self = .pattern(try Self.pattern(section, isNumber: isNumber, known))
    } else if section.has("choices") {
      self = .choices(try Self.choices(section, isNumber: isNumber))
    } else if section.has("time") {
      self = .time(try TimeShape.read(section, isNumber: isNumber))
    } else if isNumber {
      let text = try section.text("range")
      guard let range = AmountRange(text: text) else {
        throw section.refusal(
          of: "range", "takes two numbers, the lower one first, such as 1..100 or -0.50..99.99, and not '\(text)'")
      }
      self = .amount(range)
    } else {
      self = .letters(length: try ItemShape.length(section))
    }
  }

  private static func pattern(
    _ section: SettingsSection, isNumber: Bool, _ known: [String]
  ) throws(SettingsError) -> ValuePattern {
    let text = try section.text("pattern")
    let pattern: ValuePattern
    do throws(ValuePattern.Fault) {
      pattern = try ValuePattern(parsing: text, known: known)
    } catch {
      throw section.refusal(of: "pattern", error.message)
    }
    guard !isNumber || pattern.isNumeric else {
      throw section.refusal(of: "pattern", "does not produce a number: use only digits, {number} and {digits:8}")
    }
    return pattern
  }

  private static func choices(_ section: SettingsSection, isNumber: Bool) throws(SettingsError) -> [String] {
    let choices = try section.texts("choices")
    guard !choices.isEmpty else { throw section.refusal(of: "choices", "lists none") }
    for choice in choices where isNumber && (try? Number(parsing: Array(choice.utf8))) == nil {
      throw section.refusal(of: "choices", "has '\(choice.prefix(60))', which is not a number")
    }
    return choices
  }
}

extension TimeShape {
  /// From the keys `time` and `format`.
  package static func read(_ section: SettingsSection, isNumber: Bool) throws(SettingsError) -> TimeShape {
    let text = try section.text("time")
    guard let offsets = TimeShape.offsets(text: text) else {
      throw section.refusal(of: "time", "takes a range such as -30d..now or 1h..2h, and not '\(text)'")
    }
    guard section.has("format") else { return TimeShape(offsets: offsets, format: isNumber ? .seconds : .timestamp) }
    let format = try section.choice("format", as: TimeShape.Format.self)
    guard !isNumber || format == .seconds || format == .milliseconds else {
      throw section.refusal(of: "format", "is not a number: take seconds or milliseconds")
    }
    return TimeShape(offsets: offsets, format: format)
  }
}
