/// Finds a study's order. Accession number and patient id must both lead to it, and nothing may contradict.
struct StudyMatch {
  private let study: ImagingStudy
  private let label: ImageLabel
  private let modalities: Set<String>
  private let set: WorkingSet
  /// A message about one of these items may change the outcome.
  private(set) var awaited: [RecordKey] = []

  /// Judges what the study's item says.
  init(_ study: ImagingStudy, in set: WorkingSet) {
    self.init(ImageLabel(study), modalities: Set(study.series.compactMap { $0.modality }), of: study, in: set)
  }

  init(_ label: ImageLabel, modalities: Set<String> = [], of study: ImagingStudy, in set: WorkingSet) {
    self.study = study
    self.label = label
    self.modalities = modalities
    self.set = set
  }

  /// - Throws: a ``ReviewReason`` if there is none.
  mutating func order() async throws -> Order {
    guard let number = label.number else { throw ReviewReason.noPatientID }
    guard let accession = label.accession else { throw ReviewReason.noAccession }
    awaited = [RecordKey(orderNumber: accession, Order.name(\.accessionNumber))]
    let lookup = try await OrderLookup(accession, as: [\.accessionNumber], in: set)
    let patients = try await lookup.patients(beside: number, of: label.issuers)
    let found = try await lookup.orders(of: patients)
    if found.isEmpty, lookup.entries.isEmpty { throw ReviewReason.noOrder }
    awaited += patients.map(\.key)
    var fitting: [Order] = []
    var reason = ReviewReason.otherPatient
    for (order, patient) in found where patient.hasNumber(number) {
      if let objection = try await objection(to: patient) { reason = objection } else { fitting.append(order) }
    }
    if fitting.isEmpty { throw reason }
    return try choose(among: fitting)
  }

  /// The patient whom the label names by a number that a merge or a correction has retired.
  func survivor() async throws -> Patient? {
    guard let number = label.number else { return nil }
    var fitting: [Patient] = []
    for patient in try await OrderLookup(number, as: [], in: set).patients(beside: number, of: label.issuers) {
      if try await objection(to: patient) == nil { fitting.append(patient) }
    }
    return fitting.count == 1 && ![fitting[0].recordNumber, fitting[0].mrn].contains(number) ? fitting[0] : nil
  }

  /// Nil if the label names this patient.
  func objection(to patient: Patient) async throws -> ReviewReason? {
    guard let number = label.number else { return .noPatientID }
    guard patient.hasNumber(number) else { return .otherPatient }
    if let issuer = label.issuers.first, !patient.knownIdentifiers.isEmpty {
      let stated = PatientIdentifier(number: number, authority: issuer, universalID: label.issuers.dropFirst().first)
      guard patient.knownIdentifiers.includes(stated) else { return .otherIssuer }
    }
    return try await personalObjection(to: patient)
  }

  /// Nil if name and date of birth fit.
  func personalObjection(to patient: Patient) async throws -> ReviewReason? {
    // Images with the number of a merged patient also have that patient's name.
    var profiles = [patient]
    for identifier in patient.knownIdentifiers
    where identifier.number == label.number && label.number != patient.recordNumber {
      let matches = try await PatientIndex(set: set).matches(of: identifier)
      profiles += matches.filter { $0.patient == patient }.flatMap(\.profiles)
    }
    profiles.removeAll { Person(born: label.born).likeness(to: $0).born == false }
    if profiles.isEmpty { return .otherBirthDate }
    return profiles.contains(where: hasName) ? nil : .otherName
  }

  private func hasName(of profile: Patient) -> Bool {
    let names = label.names.flatMap { family, given in
      let withoutInitial = given.dropLast().last == " " ? String(given.dropLast(2)) : given
      return [given, withoutInitial].map { Person(family: family, given: $0, born: label.born) }
    }.filter(\.hasName)
    // Another given name that a message once had may be a twin's.
    return names.isEmpty
      || names.contains {
        $0.spellsName(of: profile) || $0.isKnown(to: profile) && $0.likeness(to: profile).given != false
      }
  }

  /// Orders of one patient may share an accession number, or have had it earlier.
  private func choose(among fitting: [Order]) throws(ReviewReason) -> Order {
    guard Set(fitting.map(\.patientID)).count == 1 else { throw .severalOrders }
    var orders = fitting
    func prefer(_ isBetter: (Order) -> Bool) {
      if orders.contains(where: isBetter) { orders = orders.filter(isBetter) }
    }
    prefer { $0.accessionNumber == label.accession }
    prefer { $0.dicomStudyUid == study.dicomStudyUid }
    prefer { $0.modality.map(modalities.contains) ?? true }
    orders.removeAll { $0.orderStatus == .cancelled }
    guard orders.count == 1 else { throw orders.isEmpty ? .cancelledOrder : .severalOrders }
    guard !study.refusedOrders.contains(RefusedOrder([\.orderId: orders[0].id])) else { throw .takenOff }
    return orders[0]
  }
}
