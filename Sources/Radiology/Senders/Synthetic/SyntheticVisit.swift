internal import Environment
internal import HL7

/// A message of the synthetic day, with what it should bring about.
package struct SyntheticMessage: Sendable {
  package let timeMs: Int
  package let visit: Int
  /// Of the patient whose profile counts the message.
  package let recordNumber: String
  /// The status that it gives the patient's order, if any.
  package let orderStatus: String?
  package let bytes: [UInt8]
  /// The attributes that it sets in the visit's encounter, report and bill.
  package var attributes: [String: String]
  /// Of the exam that begins with this message.
  package var study: SyntheticStudy?
  /// The report that this message signs.
  package var report: SyntheticReport?
}

/// One made-up patient's way through the department. Seed and number decide every byte.
struct SyntheticVisit {
  typealias Person = (name: String, born: String, sex: String)

  /// Visit n begins n minutes after 1970.
  static let intervalMs: Int = 60_000
  /// No visit lasts as many intervals.
  static let lengthMax: Int = 40

  private static let givenNames: [String] = ["Ada", "Jürgen", "Zoë", "Bruno", "Renée", "Søren", "Greta", "Hugo"]
  private static let families: [String] = ["Alder", "Föhre", "Cedar", "Lärche", "Hazel", "Rüster", "Maple", "Rowan"]
  private static let encounterStatuses: [Substring: String] = [
    "ADT^A01": "OPEN", "ADT^A04": "OPEN", "ADT^A03": "FINISHED", "ADT^A11": "CANCELLED",
  ]

  private(set) var messages: [SyntheticMessage] = []
  private let number: Int
  /// Part of all the visit's numbers.
  private let tag: String
  private var random: SeededRandom
  private var timeMs: Int
  private var person: Person = ("", "", "")
  private var procedure = SyntheticProcedure.all[0]
  private var priority: String = ""

  init(_ number: Int, seed: UInt32, hasForms: Bool = false) {
    self.number = number
    tag = "\(String(seed, radix: 36))-\(String(number, radix: 36))".uppercased()
    random = SeededRandom(seed: UInt64(seed) << 32 | UInt64(number))
    timeMs = number * Self.intervalMs
    let name: Int = Int(random.below(UInt64(Self.givenNames.count)))
    let born: String = "\(1_935 + random.below(70))0\(1 + random.below(9))\(10 + random.below(18))"
    person = ("\(pick(Self.families))-Synthetic^\(Self.givenNames[name])", born, name % 2 == 0 ? "F" : "M")
    procedure = pick(SyntheticProcedure.all)
    priority = pick(["R", "R", "R", "R", "A", "S"])
    play(course: random.below(20))
    if hasForms, number % 5 == 0 { addConsent() }
  }

  /// It is made last, so that the other messages are the same without it.
  private mutating func addConsent() {
    guard let booking = messages.first(where: { $0.orderStatus == "SCHEDULED" }) else { return }
    timeMs = booking.timeMs + 30_000
    var form = ConsentMessage(SyntheticForm.pdf(for: booking.recordNumber), format: "pdf")
    form.accession = "A\(tag)"
    add("MDM^T02^MDM_T02", before: ["EVN||\(HL7Time(ms: timeMs).stamp)"], after: form.segments)
  }

  private mutating func pick<Element>(_ all: [Element]) -> Element { all[Int(random.below(UInt64(all.count)))] }

  private mutating func play(course: UInt64) {
    // An unidentified patient gets a temporary number, and is merged later.
    let first: String = course == 0 ? "TMP-\(tag)" : "SYN-\(tag)"
    add(course < 6 ? "ADT^A01^ADT_A01" : "ADT^A04^ADT_A01", patient: first)
    if course == 1 { return add("ADT^A11^ADT_A09") }
    add("ORM^O01^ORM_O01", patient: first, after: order("NW", ""), status: "PENDING")
    if course == 0 { add("ADT^A40^ADT_A39", after: ["MRG|\(first)^^^SYNTHETIC^MR"]) }
    if course == 2 { add("ADT^A02^ADT_A02") }
    schedule()
    if course == 3 {
      add("ORM^O01^ORM_O01", after: order("CA", ""), status: "CANCELLED")
    } else {
      beginExam()
      add("ORM^O01^ORM_O01", after: order("SC", "CM"), status: "COMPLETED")
      expect(["chargeAmount": procedure.charge, "paymentStatus": "PENDING"])
      if course > 14 { report("P") }
      report("F")
    }
    add("ADT^A03^ADT_A03")
  }

  private var service: String { "\(procedure.code)^\(procedure.text)^L" }

  private func order(_ control: String, _ status: String, result: [Int: String] = [:]) -> [String] {
    let request: [Int: String] = [
      1: "1", 2: "P\(tag)", 3: "F\(tag)", 4: service, 16: "1^Example-Heron^^^^Dr.", 18: "A\(tag)", 23: procedure.charge,
      24: procedure.modality, 27: "^^^^^\(priority)", 31: "^Pain for a week",
    ]
    return [
      Self.segment("ORC", [1: control, 2: "P\(tag)", 3: "F\(tag)", 5: status]),
      Self.segment("OBR", request.merging(result) { $1 }),
    ]
  }

  private mutating func schedule() {
    let start: String = HL7Time(ms: (timeMs / 60_000 + 3) * 60_000).stamp
    let booking: String = Self.segment("SCH", [2: "S\(tag)", 6: "ORDER", 16: "1", 20: "1", 26: "P\(tag)"])
    add("SIU^S12^SIU_S12", before: [booking], after: ["RGS|1", "AIS|1||\(service)|\(start)"], status: "SCHEDULED")
  }

  private mutating func beginExam() {
    let study = SyntheticStudy(
      name: tag, recordNumber: "SYN-\(tag)", orderedAccession: "A\(tag)", person: person, procedure: procedure,
      timeMs: timeMs)
    add("ORM^O01^ORM_O01", after: order("SC", "IP"), status: "IN_PROGRESS")
    messages[messages.count - 1].study = study
  }

  /// - Parameter status: P, F or C, as in OBR-25.
  mutating func report(_ status: String) {
    let variant = number + (status == "C" ? 1 : 0)
    let report = SyntheticReport(accession: "A\(tag)", part: procedure.phantom.part, variant: variant)
    let (findings, impression) = (report.findings, status == "P" ? "Awaits a second reading." : report.impression)
    let observations: [String] = [
      "OBX|1|TX|GDT^Findings^L||\(findings.joined(separator: "~"))||||||\(status)",
      "OBX|2|TX|IMP^Impression^L||\(impression)||||||\(status)",
    ]
    add("ORU^R01^ORU_R01", after: order("RE", "", result: [25: status, 32: "rad-00\(1 + number % 8)"]) + observations)
    expect([
      "reportStatus": ["P": "PRELIMINARY", "F": "FINAL", "C": "AMENDED"][status],
      "findingsText": findings.joined(separator: "\n"), "impressionText": impression,
    ])
    if status != "P" { messages[messages.count - 1].report = report }
  }

  /// Notes what the last message should bring about.
  private mutating func expect(_ attributes: [String: String?]) {
    messages[messages.count - 1].attributes.merge(attributes.compactMapValues { $0 }) { $1 }
  }

  private mutating func add(
    _ type: String, patient: String? = nil, before: [String] = [], after: [String] = [], status: String? = nil
  ) {
    let (record, stamp): (String, String) = (patient ?? "SYN-\(tag)", HL7Time(ms: timeMs).stamp)
    let isLatin: Bool = number % 3 == 0
    var lines: [String] = [
      "MSH|^~\\&|DAY|SYNTHETIC|GANTRY|RADIOLOGY|\(stamp)||\(type)|\(tag)-\(messages.count)|P|2.5.1||||||"
        + (isLatin ? "8859/1" : "UNICODE UTF-8")
    ]
    lines += type.hasPrefix("ADT") ? ["EVN||\(stamp)"] : before
    lines.append("PID|1||\(record)^^^SYNTHETIC^MR||\(person.name)||\(person.born)|\(person.sex)")
    let place: String = messages.isEmpty || type.contains("A02") ? "WARD^\(1 + random.below(9))" : ""
    let visit: String = Self.segment("PV1", [1: "1", 2: priority == "S" ? "E" : "O", 3: place, 19: "V\(tag)"])
    lines += type.contains("A40") ? after : [visit] + after
    let text: String = lines.joined(separator: "\r") + "\r"
    let bytes: [UInt8] = isLatin ? text.unicodeScalars.map { UInt8($0.value) } : Array(text.utf8)
    messages.append(
      SyntheticMessage(
        timeMs: timeMs, visit: number, recordNumber: record, orderStatus: status, bytes: bytes, attributes: [:]))
    expect(["encounterStatus": Self.encounterStatuses[type.prefix(7)], "visitNumber": "V\(tag)"])
    if !place.isEmpty { expect(["location": place.split(separator: "^").joined(separator: " ")]) }
    timeMs += 1_000 * Int(90 + random.below(180))
  }

  static func segment(_ name: String, _ fields: [Int: String]) -> String {
    (0...(fields.keys.max() ?? 0)).map { $0 == 0 ? name : fields[$0] ?? "" }.joined(separator: "|")
  }
}
