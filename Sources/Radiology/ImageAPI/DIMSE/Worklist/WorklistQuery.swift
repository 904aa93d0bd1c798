internal import ImageKit
internal import Items
internal import Records

/// The identifier of a C-FIND: which entries it matches, and which attributes it wants back (PS3.4, C.2.2 and K.6.1).
struct WorklistQuery {
  private static let binaryVRs: Set = ["UN", "OB", "OW", "OF", "OD", "OL", "OV"]
  private static let datePath = [WorklistTag.steps, WorklistTag.startDate]
  private static let timePath = [WorklistTag.steps, WorklistTag.startTime]
  private static let stationPath = [WorklistTag.steps, WorklistTag.station]
  /// They describe the query.
  private static let neutralPaths: Set<[DICOMTag]> = [[WorklistTag.characterSet], [.timezoneOffsetFromUTC]]

  private let keys: DICOMSet
  private let station: String
  private var filters: [AttributeFilter] = []
  /// One of them must pass.
  private var names: [AttributeFilter] = []
  private var modalityFilter: AttributeFilter?
  /// In capitals.
  private var stationFilter: AttributeFilter?
  private var dates = (from: "", to: "")
  private var times = (from: "", to: "")
  private(set) var scope = ScannerWorklist.Scope()
  /// It has values for attributes that no entry has. They do not narrow it.
  private(set) var hasUnmatchedKeys = false

  var characterSet: String { keys.texts(WorklistTag.characterSet).joined(separator: "\\") }

  /// - Throws: a `WebError` for a malformed date, time or number.
  init(_ keys: DICOMSet, from title: String) throws {
    self.keys = keys
    let named = keys.items(WorklistTag.steps).first?.text(WorklistTag.station)
    station = named.flatMap { $0.contains(where: "*?".contains) ? nil : $0 } ?? title
    try add(keys, under: [])
    scope.firstDay = dates.from.isEmpty ? nil : dates.from
    scope.lastDay = dates.to.isEmpty ? nil : dates.to
  }

  /// Judges all but the patient.
  func mayFit(_ step: ScheduledStep) -> Bool {
    let stations = stations(of: step)
    guard fitsStart(of: step), !stations.isEmpty, let modality = modality(of: step) else { return false }
    let own = filters.filter { !DICOMTag.ofPatient.contains($0.path[0]) }
    if own.isEmpty { return true }
    var entry = WorklistEntry.attributes(of: step, modality: modality, stations: stations)
    // A number that is too long for the answer still finds its order.
    if let accession = step.accession { entry.set(.accessionNumber, "SH", [.text(accession)]) }
    return own.allSatisfy { $0.passes(entry) }
  }

  /// Nil if it does not match.
  func answer(for step: ScheduledStep, of patient: PresentPatient) -> DICOMSet? {
    let person = WorklistEntry.attributes(of: patient)
    guard filters.allSatisfy({ !DICOMTag.ofPatient.contains($0.path[0]) || $0.passes(person) }),
      names.isEmpty || names.contains(where: { $0.passes(person) }), mayFit(step), let modality = modality(of: step)
    else { return nil }
    var entry = WorklistEntry.attributes(of: step, modality: modality, stations: stations(of: step))
    entry.set(.patientName, "PN", [.text(WorklistEntry.wholeName(of: patient, in: step))])
    return Self.select(keys, from: entry.completed(by: person))
  }

  /// The one that was asked for, because scanners drop an entry with another. Nil if the step is not on that list.
  private func modality(of step: ScheduledStep) -> String? {
    step.modalities.first { modalityFilter?.passes($0) ?? true }
  }

  /// Those that were asked for. An order without a station is for the scanner that asks.
  private func stations(of step: ScheduledStep) -> [String] {
    if step.stations.isEmpty { return [station] }
    guard let stationFilter else { return step.stations }
    let fitting = step.stations.filter { stationFilter.passes($0.uppercased()) }
    return fitting.map { $0.uppercased() == station.uppercased() ? station : $0 }
  }

  /// Consoles fill the parts that nobody typed with stars, or leave them out. Only the first two are matched.
  private static func nameFilters(_ value: String) throws -> [AttributeFilter] {
    var parts = value.split(separator: "^", omittingEmptySubsequences: false).prefix(2).map { $0.isEmpty ? "*" : $0 }
    if parts.count == 2, parts[1] == "*" { parts.removeLast() }
    let name = parts.joined(separator: "^")
    return try [name, name + "^*"].map {
      try AttributeFilter(path: [.patientName], vr: "PN", value: $0, isFuzzy: false)
    }
  }

  private mutating func add(_ keys: DICOMSet, under parents: [DICOMTag]) throws {
    for tag in keys.elements.keys {
      let path = parents + [tag]
      if keys.vr(of: tag) == "SQ" {
        try add(keys.items(tag).first ?? DICOMSet(), under: path)
        continue
      }
      let value = keys.texts(tag).joined(separator: "\\")
      if value.allSatisfy({ $0 == "*" }) || Self.neutralPaths.contains(path) { continue }
      if path == Self.stationPath {
        // As a list of codes, since a console may name several stations.
        stationFilter = try AttributeFilter(path: path, vr: "CS", value: value.uppercased(), isFuzzy: false)
        continue
      }
      guard WorklistEntry.matchedPaths.contains(path) else {
        hasUnmatchedKeys = true
        continue
      }
      let filter = try AttributeFilter(path: path, vr: keys.vr(of: tag), value: value, isFuzzy: false)
      switch (path, filter.test) {
      case (Self.datePath, .range(let from, let to)): dates = (from, to)
      case (Self.timePath, .range(let from, let to)): times = (from, to)
      case ([WorklistTag.steps, .modality], _): modalityFilter = filter
      case ([.patientName], _): names = try Self.nameFilters(value)
      default: filters.append(filter)
      }
      if tag == .modality, !value.contains(where: "*?,\\".contains) { scope.modality = value }
    }
  }

  /// A range of days and a range of times make one span, from the first day's time to the last day's.
  private func fitsStart(of step: ScheduledStep) -> Bool {
    guard AttributeFilter.isWithin(step.day, from: dates.from, to: dates.to) else { return false }
    guard let time = step.time else { return true }
    if (dates.from.isEmpty && dates.to.isEmpty) || times.from == times.to {
      return AttributeFilter.isWithin(time, from: times.from, to: times.to)
    }
    return AttributeFilter.isWithin(
      time, from: step.day == dates.from ? times.from : "", to: step.day == dates.to ? times.to : "")
  }

  /// An unknown attribute comes back empty. A sequence without keys comes back whole.
  private static func select(_ keys: DICOMSet, from entry: DICOMSet) -> DICOMSet {
    var answer = DICOMSet()
    for tag in keys.elements.keys where !binaryVRs.contains(keys.vr(of: tag)) {
      if let inner = keys.items(tag).first, !inner.elements.isEmpty, entry.vr(of: tag) == "SQ" {
        answer.set(tag, items: entry.items(tag).map { select(inner, from: $0) })
      } else if let value = entry.elements[tag] {
        answer.elements[tag] = value
      } else if ![WorklistTag.characterSet, .timezoneOffsetFromUTC].contains(tag) {
        answer.set(tag, keys.vr(of: tag), [])
      }
    }
    return answer
  }
}
