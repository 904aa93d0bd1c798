internal import HL7

/// HL7's data types as attributes.
extension ChartChange {
  func moment(_ value: HL7Value) throws -> HL7Time? {
    guard let text: String = value[1, 1].text else { return nil }
    guard let time: HL7Time = HL7Time(text, in: zone) else {
      throw value.fault(.dataType, "expected a valid date or time in the form YYYYMMDD[HHMM[SS]][+HHMM]")
    }
    // A day without a time is that same day at the site, wherever the sender is.
    let digits = text.prefix(while: \.isNumber)
    guard let site = rules.siteZone, digits.count <= 8 else { return time }
    return HL7Time(String(digits), in: site)
  }

  func timeChange(_ value: HL7Value) throws -> String? { value.isNull ? "" : try moment(value)?.iso }

  /// By the site's calendar, or else the sender's.
  func day(_ value: HL7Value) throws -> String? {
    try moment(value)?.day(in: rules.siteZone ?? rules.zone ?? HL7Zone(offsetOf: value[1, 1].text ?? "") ?? zone)
  }

  /// The day of a value that has no time. A reader in another zone must see that same day.
  func bareDay(_ value: HL7Value) throws -> String? {
    value[1, 1].text?.prefix(while: \.isNumber).count == 8 ? try day(value) : nil
  }

  /// Copies texts to the attributes that they are listed under.
  func copy<Schema>(
    _ fields: KeyValuePairs<Entity<Schema>.TextField, HL7Value>, to entity: Entity<Schema>, by stamp: Stamp
  ) throws {
    for (field, value) in fields { entity.set(field, try bounded(value.change, as: field, from: value), by: stamp) }
  }

  func bounded<Schema: ItemSchema>(_ text: String?, as field: KeyPath<Schema, TextAttribute>, from origin: HL7Value)
    throws -> String?
  {
    try bounded(text, RecordLimits.lengthMax(of: Schema()[keyPath: field]), origin)
  }

  func bounded(_ text: String?, _ lengthMax: Int, _ origin: HL7Value) throws -> String? {
    guard let text, text.unicodeScalars.count > lengthMax else { return text }
    throw origin.fault(.dataType, "the value has more than \(lengthMax) characters")
  }

  func identifierText(_ value: HL7Value) throws -> String? {
    try bounded(value.text, RecordLimits.identifierLengthMax, value)
  }

  /// Title, given name and family name of an XCN, or else its id.
  func physician(_ value: HL7Value) throws -> String? {
    let words: [String] = [value[6], value[3], value[2, 1]].compactMap(\.text)
    let name: String? = words.isEmpty ? value[1].text ?? (value.isEmpty ? nil : "") : words.joined(separator: " ")
    return try bounded(name, RecordLimits.lengthMax(of: Order.schema.orderingPhysician), value)
  }

  /// The word for a code. Sites add codes of their own, so an unknown one is only reported.
  func word(_ value: HL7Value, _ words: [String: String]) -> String? {
    guard let code: String = value.text?.uppercased() else { return value.change }
    if let word: String = words[code] ?? words.values.first(where: { $0 == code }) { return word }
    warn("\(value.place): the code is unknown and was left out")
    return nil
  }
}
