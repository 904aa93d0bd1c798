internal import HL7

extension ChartChange {
  /// In the order in which a report goes through them.
  private static let reportStates: [String] = ["DRAFT", "PRELIMINARY", "FINAL", "AMENDED"]
  private static let signedStates: [String] = ["FINAL", "AMENDED"]
  private static let resultCodes: [String: String] = [
    "R": "DRAFT", "A": "PRELIMINARY", "P": "PRELIMINARY", "F": "FINAL", "C": "AMENDED",
  ]

  /// An order has one report. Later versions replace its text.
  func updateReport(_ fields: OrderFields, of order: RecordItem) async throws {
    guard try fields.wanted(type: type, event: event).state == .completed else { return }
    guard let stated: String = Self.resultCodes[fields.resultStatus.text ?? ""] else {
      throw fields.resultStatus.fault(.unknownValue, "the result status is none of O, S, I, X, R, A, P, F and C")
    }
    let id: String = "r\((order["orderId"] ?? "").dropFirst())"
    let report: RecordItem = try await entity("REPORT", id, of: order.patientID)
    let texts: [String: String] = try changes(of: report, by: fields.group, replacesAll: report["finalizedAt"] == nil)
    guard let status: String = nextStatus(of: report, stated: stated, texts) else {
      if Self.signedStates.contains(stated) { try addOvertaken(fields.group, stated: stated, to: report) }
      let isLate: Bool = time.ms <= report.timeMs(of: "reportStatus")
      let reason: String = isLate ? "the message is late; the report's later texts stay" : "the signed report stays"
      return warn("\(fields.resultStatus.place): \(reason)")
    }
    let request: HL7Segment = fields.group["OBR"]
    let signed: HL7Time = try moment(request[22]) ?? time
    report["reportId"] = id
    for name: String in ["orderId", "encounterId", "dicomStudyUid"] { report[name] = order[name] }
    try write(texts, of: fields.group, to: report, isSigned: Self.signedStates.contains(status))
    try copy(["radiologistId": request[32][1, 1].or(fields.group["OBX"][16][1])], to: report, asOf: 0)
    report.require("radiologistId")
    if Self.signedStates.contains(status) { report["finalizedAt"] = report["finalizedAt"] ?? signed.iso }
    if status == "AMENDED" { report["amendedAt"] = signed.iso }
    setStatus("reportStatus", of: report, to: status, at: signed)
    if Self.signedStates.contains(status), report["findingsText"] ?? report["impressionText"] == nil {
      warn("OBX-5: the report is signed and has no text")
    }
  }

  /// Notes when each text was signed, and how much of the findings is addenda.
  private func write(_ changes: [String: String], of group: HL7Message, to report: RecordItem, isSigned: Bool) throws {
    let given: [String: String] = try texts(of: group)
    for (name, text): (String, String) in changes {
      report[name] = text.isEmpty ? nil : text
      if Self.isAddendum(group) {
        report[number: "addendumBytes"] += (given[name] ?? "").utf8.count + 1
        continue
      }
      if name == "findingsText" { report["addendumBytes"] = nil }
      if isSigned { report.set(name, given[name], asOf: time.ms) }
    }
  }

  /// A correction or an addendum may overtake the signed text that it builds on. That text must not get lost.
  private func addOvertaken(_ group: HL7Message, stated: String, to report: RecordItem) throws {
    let isFirst: Bool = stated == "FINAL" && !Self.wasFinal(report)
    let laterByMs: Int = time.ms - report.timeMs(of: "reportStatus")
    guard laterByMs < 0 || (laterByMs == 0 && isFirst) else { return }
    let before: [String?] = [report["findingsText"], report["impressionText"]]
    let missed: [String: String] = try changes(of: report, by: group, replacesAll: isFirst).filter {
      report.timeMs(of: $0.key) < time.ms
    }
    let addenda: [UInt8] = Array("\n\(before[0] ?? "")".utf8.suffix(max(0, report[number: "addendumBytes"])))
    try write(missed, of: group, to: report, isSigned: true)
    if !addenda.isEmpty, !Self.isAddendum(group), let findings: String = missed["findingsText"] {
      report["findingsText"] = findings + String(decoding: addenda, as: UTF8.self)
      report[number: "addendumBytes"] = addenda.count
    }
    guard before != [report["findingsText"], report["impressionText"]] else { return }
    report["amendedAt"] = report["amendedAt"] ?? report["statusAt"]
    setStatus("reportStatus", of: report, to: "AMENDED", at: HL7Time(ms: report.timeMs(of: "reportStatus")))
  }

  /// Nil if the report is already past this version.
  private func nextStatus(of report: RecordItem, stated: String, _ texts: [String: String]) -> String? {
    guard let present: String = report["reportStatus"] else { return stated }
    let laterByMs: Int = time.ms - report.timeMs(of: "reportStatus")
    // Many senders give times in minutes. Within one, versions count in the order of their arrival.
    let follows: Bool = stated == present || (stated == "FINAL" && Self.wasFinal(report))
    let isLatest: Bool = laterByMs > 0 || (laterByMs == 0 && follows)
    // A signed text never changes unmarked, although some senders call every version final.
    let differs: Bool = texts.contains { report[$0.key] ?? "" != $0.value }
    if stated == "FINAL", report["finalizedAt"] != nil, isLatest, differs { return "AMENDED" }
    if stated == present { return isLatest ? stated : nil }
    // Of two unsigned versions the later one counts, since a final report without a text signs it.
    if laterByMs != 0, ![stated, present].contains(where: Self.signedStates.contains) {
      return isLatest ? stated : nil
    }
    return Self.reportStates.prefix { $0 != present }.contains(stated) ? nil : stated
  }

  private static func wasFinal(_ report: RecordItem) -> Bool {
    report[list: "statusHistory"].contains { $0["status"] == "FINAL" }
  }

  /// An addendum alone extends the findings. A new version of an unsigned report replaces all of it.
  private func changes(of report: RecordItem, by group: HL7Message, replacesAll: Bool) throws -> [String: String] {
    let texts: [String: String] = try texts(of: group)
    if Self.isAddendum(group) {
      guard let earlier: String = report["findingsText"], let added: String = texts["findingsText"] else {
        return texts
      }
      return added.isEmpty || earlier.hasSuffix("\n\(added)") ? [:] : ["findingsText": "\(earlier)\n\(added)"]
    }
    let isVersion: Bool = !texts.isEmpty || Self.observations(group).contains { $0[2].text == "ED" }
    guard isVersion, replacesAll else { return texts }
    return texts.merging(["findingsText": "", "impressionText": ""]) { given, _ in given }
  }

  private static func observations(_ group: HL7Message) -> [HL7Segment] {
    group.segments.filter { $0.name == "OBX" && !$0[5].isEmpty }
  }

  private static func isAddendum(_ group: HL7Message) -> Bool {
    observations(group).allSatisfy { isNamed($0, ["ADT", "ADDENDUM"]) }
  }

  private static func isNamed(_ observation: HL7Segment, _ names: [String]) -> Bool {
    let given: [String] = [observation[3][1, 1], observation[3][1, 2], observation[3][2]].compactMap(\.text)
    return given.contains { names.contains($0.uppercased()) }
  }

  /// A field separator within a text puts its rest where units and range belong, and moves the status out of its field.
  private static func isCutShort(_ observation: HL7Segment) -> Bool {
    let following: [String] = [observation[6], observation[7]].compactMap(\.text)
    return observation[11].text?.count != 1 && following.contains { resultCodes[$0] == nil }
  }

  /// The changes of `findingsText` and `impressionText`. Each observation and each repetition is a line.
  private func texts(of group: HL7Message) throws -> [String: String] {
    var lines: [String: [String?]] = [:]
    for observation: HL7Segment in group.segments where observation.name == "OBX" {
      let kind: String = observation[2].text ?? "TX"
      guard ["TX", "FT", "ST", "CE", "CWE"].contains(kind) else {
        warn("\(observation[2].place): only text is stored; this observation was left out")
        continue
      }
      if !kind.hasPrefix("C"), Self.isCutShort(observation) {
        throw observation[5].fault(.dataType, "the text runs into the next field; escape its field separators")
      }
      let isImpression: Bool = Self.isNamed(observation, ["IMP", "IMPRESSION", "19005-8"])
      let isWithdrawn: Bool = ["D", "W"].contains(observation[11].text ?? "")
      lines[isImpression ? "impressionText" : "findingsText", default: []] += observation[5].repetitions.map {
        (value: HL7Value) -> String? in
        if isWithdrawn { return "" }
        return kind.hasPrefix("C") ? value[2].or(value[1]).change : value.change
      }
    }
    let texts: [String: String] = lines.compactMapValues { (parts: [String?]) in
      parts.allSatisfy { $0 == nil } ? nil : parts.map { $0 ?? "" }.joined(separator: "\n")
    }
    guard texts.values.reduce(0, { $0 + $1.utf8.count }) <= RecordLimits.reportBytesMax else {
      throw group["OBX"][5].fault(.dataType, "the report has more than \(RecordLimits.reportBytesMax) bytes")
    }
    return texts
  }
}
