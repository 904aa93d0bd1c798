internal import Items

/// A structured report about radiation dose (PS3.16, TID 10001 and 10011).
struct DoseReport {
  private static let titleCode = "113701"
  /// X-ray, radiopharmaceutical, patient and enhanced X-ray dose. Older scanners use a general class.
  private static let classUIDs = [67, 68, 73, 76].map { "1.2.840.10008.5.1.4.1.1.88.\($0)" }
  private static let eventCodes = [DoseEvent.ctCode, DoseEvent.projectionCode]
  /// Devices round events and totals separately.
  private static let totalTolerance = 0.01

  private let contents: [String: [DICOMSet]]
  /// What all events of this report share.
  private var common: DoseEvent

  /// Nil for any other instance. A maker's private report is known by its title, so that it shows as unreadable.
  init?(_ instance: DICOMSet) {
    let title = instance.conceptName?.codeMeaning?.lowercased().split(separator: " ") ?? []
    guard
      Self.classUIDs.contains(instance.text(.sopClassUID) ?? "") || instance.conceptName?.codeValue == Self.titleCode
        || title.contains("dose") || title.contains("radiation")
    else { return nil }
    func joined(_ tags: DICOMTag..., by gap: String = "") -> String {
      tags.compactMap(instance.label).joined(separator: gap)
    }
    let (contentDate, contentTime, modelName): (DICOMTag, DICOMTag, DICOMTag) = (0x0008_0023, 0x0008_0033, 0x0008_1090)
    contents = instance.contents(closed: Self.eventCodes)
    common = DoseEvent(
      reportUID: joined(.sopInstanceUID), reportedAt: joined(contentDate, contentTime),
      offset: instance.label(.timezoneOffsetFromUTC))
    let device = joined(.manufacturer, modelName, .stationName, by: " ")
    common.labels["device"] = device.isEmpty ? nil : device
    let start = DeviceTime(contents["113809"]?.first?.dateTimeValue, offset: common.offset)
    common.start(at: start ?? DeviceTime(studyOf: instance))
  }

  /// Ends with an entry of the kind `REPORT` if the events do not tell the whole report.
  func events(ofStudy study: String) -> [DoseEvent] {
    var twins: [[String]: Int] = [:]
    let events = Self.eventCodes.flatMap { contents[$0] ?? [] }.map { container in
      var event = common
      event.read(container)
      guard event.uid.isEmpty else { return event }
      // Equal events in one report are two exposures. In two reports they are one.
      let rank = twins[event.content, default: 0]
      twins[event.content] = rank + 1
      event.uid = "content:" + DoseEvent.digest([study, "\(rank)"] + event.content)
      event.problems.append("the event has no UID")
      return event
    }
    var note = common
    note.uid = "report:\(common.reportUID)"
    note.labels["kind"] = "REPORT"
    note.problems = events.isEmpty ? ["the report has no readable irradiation event"] : []
    note.problems += DoseQuantity.all.compactMap { mismatch(of: $0, with: events) }
    return events + (note.problems.isEmpty ? [] : [note])
  }

  /// A report may have a total for each plane, breast or phantom.
  private func mismatch(of quantity: DoseQuantity, with events: [DoseEvent]) -> String? {
    guard let code = quantity.totalCode else { return nil }
    let totals = (contents[code] ?? []).compactMap { try? quantity.value(of: $0) }
    let counted = Dictionary(events.map { ($0.uid, $0) }) { $1.replaces($0) ? $1 : $0 }
    let (stated, found) = (Self.sum(totals), Self.sum(counted.values.compactMap { $0.doses[quantity.attribute] }))
    guard !totals.isEmpty, abs(stated - found) > stated * Self.totalTolerance else { return nil }
    return "the total \(quantity.name) is \(Float(stated)), but the events add up to \(Float(found))"
  }

  private static func sum(_ values: [Number]) -> Double {
    values.sorted().compactMap { Double($0.description) }.reduce(0, +)
  }
}
