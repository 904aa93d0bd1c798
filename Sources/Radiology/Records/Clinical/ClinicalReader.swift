internal import HL7

/// Reads AL1, IAM, IAR and DG1 segments. It refuses nothing, because the rest of a message must not fail for their sake.
struct ClinicalReader {
  /// X means "no change".
  private static let actions: [String: ClinicalStatement.Action] = ["A": .add, "U": .update, "X": .add, "D": .delete]
  private static let allergyKinds: [String: ClinicalKind] = [
    "DA": .drug, "FA": .food, "EA": .environment, "AA": .environment, "PA": .environment, "LA": .environment,
  ]
  private static let diagnosisKinds: [String: ClinicalKind] = ["A": .admitting, "W": .working, "F": .final]
  private static let severities: [String: AllergySeverity] = ["SV": .severe, "MO": .moderate, "MI": .mild]
  /// HL7's table 0438 has these and the next.
  private static let certainties: [String: AllergyCertainty] = [
    "C": .confirmed, "U": .unconfirmed, "P": .unconfirmed, "S": .unconfirmed, "D": .unconfirmed,
  ]
  private static let endings: [String: ClinicalStatus] = ["I": .inactive, "E": .removed]

  let subject: ClinicalSubject
  private let change: ChartChange
  /// The item that gets the entries.
  private let holder: RecordKey
  private(set) var statements: [ClinicalStatement] = []
  /// The name of a segment of which something was left out.
  private(set) var incomplete: String?

  init(_ subject: ClinicalSubject, in segments: [HL7Segment], for holder: RecordKey, of change: ChartChange) {
    self.subject = subject
    self.change = change
    self.holder = holder
    var lastAllergy = 0..<0
    for segment in segments {
      let count = statements.count
      switch (subject, segment.name) {
      case (.allergies, "AL1"), (.allergies, "IAM"):
        readAllergy(segment)
        lastAllergy = count..<statements.count
      case (.allergies, "IAR"): readReaction(segment, of: Array(statements[lastAllergy]))
      case (.diagnoses, "DG1"): readDiagnosis(segment)
      default: continue
      }
      if statements.count == count, UnstoredContent.hasContent(segment) { incomplete = segment.name }
    }
  }

  /// A time, or else a day, a month or a year as it is written. Nil for any other text.
  static func date(_ value: HL7Value, in zone: HL7Zone) -> String? {
    guard let text = value[1, 1].text, let time = HL7Time(text, in: zone) else { return nil }
    let digits = text.prefix(while: \.isNumber)
    if digits.count > 8 { return time.iso }
    return [digits.prefix(4), digits.dropFirst(4).prefix(2), digits.dropFirst(6)].filter { !$0.isEmpty }
      .joined(separator: "-")
  }

  private mutating func readAllergy(_ segment: HL7Segment) {
    let isIAM = segment.name == "IAM"
    let action = isIAM ? action(segment[6]) : .listed
    var entry = ClinicalEntry()
    entry.kind = word(segment[2], Self.allergyKinds)
    entry.severity = word(segment[4], Self.severities)
    entry.reactions = reactions(segment[5])
    entry.onset = onset(segment[isIAM ? 11 : 6])
    var ending: ClinicalStatus? = action == .delete ? .removed : nil
    if isIAM {
      let code = segment[17][1].text?.uppercased() ?? ""
      entry.number = short(segment[7][1].text, from: segment[7])
      entry.certainty = Self.certainties[code]?.rawValue
      ending = ending ?? Self.endings[code]
    }
    // The standard allows one allergen, but some senders repeat the field.
    let field = isIAM ? segment[3].or(segment[10]) : segment[3]
    for allergen in field.isEmpty ? [field] : field.repetitions.filter({ !$0.isEmpty }) {
      name(&entry, after: allergen)
      let isDenial = NoKnownAllergy.isStated(by: entry)
      let status: ClinicalStatus = isDenial ? (ending == nil ? .noneKnown : .removed) : ending ?? .active
      add(entry, as: status, action, from: segment)
    }
  }

  /// An IAR says more about the IAM before it, as a repeat of that segment would.
  private mutating func readReaction(_ segment: HL7Segment, of allergies: [ClinicalStatement]) {
    for allergy in allergies where statements.count < RecordLimits.clinicalStatementsMax {
      var entry = allergy.entry
      entry.reactions = reactions(segment[1])
      entry.severity = word(segment[2], Self.severities)
      add(entry, as: entry.state, allergy.action, from: segment)
    }
    if statements.count >= RecordLimits.clinicalStatementsMax { incomplete = segment.name }
  }

  private mutating func readDiagnosis(_ segment: HL7Segment) {
    let action = action(segment[21])
    var entry = ClinicalEntry()
    entry.kind = word(segment[6], Self.diagnosisKinds)
    entry.onset = onset(segment[5])
    entry.number = short(segment[20][1].text, from: segment[20])
    for diagnosis in segment[3].isEmpty ? [segment[3]] : segment[3].repetitions.filter({ !$0.isEmpty }) {
      name(&entry, after: diagnosis)
      // Before version 2.3, the system and the name had fields of their own.
      if entry.code != nil { entry.system = entry.system ?? short(segment[2][1].text, from: segment[2]) }
      entry.name = entry.name ?? long(segment[4].text, from: segment[4])
      add(entry, as: action == .delete ? .removed : .active, action, from: segment)
    }
  }

  private mutating func add(
    _ content: ClinicalEntry, as status: ClinicalStatus, _ action: ClinicalStatement.Action, from segment: HL7Segment
  ) {
    guard content.label != nil || content.number != nil else { return }
    guard statements.count < RecordLimits.clinicalStatementsMax else {
      incomplete = segment.name
      return
    }
    var entry = content
    // A message may name one patient twice, so the count alone is not unique.
    let place = "\(segment.name) \(segment.occurrence) \(statements.count)"
    entry.id = RecordKey.digest([holder.partition, holder.sort, change.envelope.id, place])
    entry.firstPatient = holder.patient
    entry.status = status.rawValue
    entry.source = change.envelope.sender
    entry.firstAt = change.time.iso
    entry.at = change.time.preciseISO
    statements.append(ClinicalStatement(entry: entry, action: action))
  }

  private mutating func name(_ entry: inout ClinicalEntry, after value: HL7Value) {
    let first = value[1].text == nil && value[4].text != nil ? 4 : 1
    entry.name = long(value[2].text ?? value[5].text ?? value[9].text, from: value)
    entry.code = long(value[first].text, from: value)
    entry.system = entry.code == nil ? nil : short(value[first + 2].text, from: value)
  }

  /// An unknown code must not end anything.
  private func action(_ value: HL7Value) -> ClinicalStatement.Action {
    guard let code = value[1].text?.uppercased() else { return .listed }
    if let action = Self.actions[code] { return action }
    change.warn("\(value.place): the action code is unknown; the entry counts as added")
    return .add
  }

  /// Sites have words of their own, such as "life-threatening". These stay as they are.
  private mutating func word<Word: RawRepresentable<String>>(_ value: HL7Value, _ words: [String: Word]) -> String? {
    let texts = [value[1].text, value[2].text].compactMap(\.self)
    let known = texts.compactMap { words[$0.uppercased()] ?? Word(rawValue: $0.uppercased()) }.first
    if value.isNull { return "" }
    return known?.rawValue ?? (texts.first == "U" ? nil : short(texts.last, from: value))
  }

  private mutating func reactions(_ value: HL7Value) -> String? {
    let texts = value.repetitions.compactMap { $0[2].text ?? $0[1].text }
    if value.isNull { return "" }
    return texts.isEmpty ? nil : long(texts.joined(separator: "\n"), from: value)
  }

  private func onset(_ value: HL7Value) -> String? {
    guard let text = value[1, 1].text else { return value.change == "" ? "" : nil }
    let date = Self.date(value, in: change.zone)
    // Senders write zeros for a date that they do not know.
    if date == nil, text.contains(where: { $0 != "0" }) {
      change.warn("\(value.place): the date is invalid and was left out")
    }
    return date
  }

  private mutating func short(_ text: String?, from value: HL7Value) -> String? {
    cut(text, to: RecordLimits.identifierLengthMax, from: value)
  }

  private mutating func long(_ text: String?, from value: HL7Value) -> String? {
    cut(text, to: RecordLimits.clinicalTextLengthMax, from: value)
  }

  private mutating func cut(_ text: String?, to lengthMax: Int, from value: HL7Value) -> String? {
    guard let text, text.unicodeScalars.count > lengthMax else { return text }
    incomplete = value.place.segment
    return String(text.unicodeScalars.prefix(lengthMax)) + "…"
  }
}
