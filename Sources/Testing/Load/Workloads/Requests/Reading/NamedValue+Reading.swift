internal import Items
internal import SampleData
internal import Settings

extension NamedValue {
  static let keys: [SettingKey] =
    [
      SettingKey("name", .text("letters, digits and _"), "What placeholders call it."),
      SettingKey(
        "range", .any("numbers such as 1..100 or 0.50..99.99, or a list of them"), default: "none", "A number."),
      SettingKey("choices", .texts("texts"), default: "[]", "One of these."),
      SettingKey("length", .any("bytes such as 12 or 5..40, or a list of them"), default: "none", "Random text."),
      SettingKey(
        "time", .text("a range such as -30d..now, in s, m, h or d"), default: "none", "A time near the request's."),
      SettingKey("pattern", .text("a text with placeholders"), default: "none", "It may use earlier values."),
      SettingKey("other", .text("an earlier value's name"), default: "none", "Another draw of its range or choices."),
      SettingKey("weights", .texts("numbers"), default: "[]", "How often each range, length or choice is drawn."),
      SettingKey(
        "distribution", .choice(["uniform", "zipfian"]), default: "uniform", "zipfian: the first ones are hot."),
    ] + ItemShape.keys.filter { $0.name == "format" }

  private static let makers = ["range", "choices", "length", "time", "pattern", "other"]

  /// - Parameter scope: has the values before it.
  static func read(_ section: SettingsSection, _ scope: inout PlaceholderScope) throws(SettingsError) -> NamedValue {
    let name = try section.newName(besides: scope.values.map(\.name) + PlaceholderScope.builtInNames, marks: "_")
    let maker = try section.onlyKey(of: makers, "the value '\(name)'")
    let options = maker == "time" ? ["format"] : makers.prefix(3).contains(maker) ? ["weights", "distribution"] : []
    for key in ["weights", "distribution", "format"] where section.has(key) && !options.contains(key) {
      throw section.refusal(of: key, "cannot be used with '\(maker)'")
    }
    let line = section.line(of: maker)
    var value = NamedValue(name: name, form: .letters, numbers: WeightedRanges([0...0]))
    switch maker {
    case "range":
      let amounts = try entries(section, maker) { AmountRange(text: $0) }
      guard amounts.allSatisfy({ $0.decimals == amounts[0].decimals }) else {
        throw section.refusal(of: maker, "needs the same number of decimals in all its entries")
      }
      (value.form, value.family) = (amounts[0].decimals == 0 ? .whole : .amount(amounts[0]), scope.values.count)
      value.numbers = try numbers(amounts.map(\.scaled), section)
    case "choices":
      _ = try section.texts(maker)
      let choices = try entries(section, maker) { $0.escapedForJSON }
      (value.form, value.family) = (.choice(choices), scope.values.count)
      value.numbers = try numbers(
        section.has("weights") ? choices.indices.map { $0...$0 } : [0...choices.count - 1], section)
    case "length":
      value.numbers = try numbers(
        entries(section, maker) { ShapeText.range($0, within: 0...ItemSize.bytesMax) }, section)
    case "time":
      let time = try TimeShape.read(section, isNumber: false)
      (value.form, value.numbers) = (.time(time), WeightedRanges([time.offsets]))
    case "pattern":
      let text = try scope.template(section.text(maker), line: line)
      try text.checkSize(scope, line: line)
      value.form = .pattern(text)
    default:
      value = scope.values[try scope.place(ofValue: section.text(maker), line: line)]
      value.name = name
      guard let family = value.family, scope.values.count(where: { $0.family == family }) < value.numbers.count else {
        throw section.refusal(of: maker, "needs a range or choices with enough different values")
      }
    }
    return value
  }

  /// One entry, or a list of them.
  private static func entries<Entry>(
    _ section: SettingsSection, _ key: String, _ parse: (String) -> Entry?
  ) throws(SettingsError) -> [Entry] {
    let sources = section.needed(key).elements ?? [section.needed(key)]
    let entries = sources.compactMap { $0.text.flatMap(parse) }
    guard !entries.isEmpty, entries.count == sources.count else {
      throw section.refusal(of: key, "takes " + (keys.first { $0.name == key }?.expectation ?? ""))
    }
    return entries
  }

  private static func numbers(_ ranges: [ClosedRange<Int>], _ section: SettingsSection) throws(SettingsError)
    -> WeightedRanges
  {
    guard ranges.reduce(0, { $0 + Double($1.count) }) < 4e18 else { throw section.refusal(of: "range", "is too wide") }
    let isZipfian = try section.choice("distribution") == "zipfian"
    guard section.has("weights") else { return WeightedRanges(ranges, isZipfian: isZipfian) }
    guard !isZipfian else { throw section.refusal(of: "weights", "cannot be used with 'distribution'") }
    let weights = try section.texts("weights").map { Double($0) ?? -1 }
    guard weights.count == ranges.count, weights.allSatisfy((0...1e15).contains), weights.contains(where: { $0 > 0 })
    else { throw section.refusal(of: "weights", "takes \(ranges.count) positive numbers, one for each entry") }
    return WeightedRanges(ranges, weights: weights)
  }
}

extension SettingsSection {
  /// - Parameter marks: what it may hold besides letters and digits.
  func newName(besides taken: [String], marks: String) throws(SettingsError) -> String {
    let name = try text("name")
    guard name.allSatisfy({ $0.isLetter || $0.isNumber || marks.contains($0) }) else {
      throw refusal(of: "name", "takes only letters, digits and \(marks), but is '\(name.prefix(60))'")
    }
    guard !taken.contains(name) else { throw refusal(of: "name", "is '\(name)', which has a meaning already") }
    return name
  }

  func onlyKey(of keys: [String], _ owner: String) throws(SettingsError) -> String {
    let given = keys.filter(has)
    guard given.count == 1 else {
      let wanted = (given.isEmpty ? keys : given).joined(separator: ", ")
      throw SettingsError(file: file, line: line, "\(owner) takes exactly one of \(wanted)")
    }
    return given[0]
  }
}
