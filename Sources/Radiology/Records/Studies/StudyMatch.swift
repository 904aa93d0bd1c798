/// Finds a study's order. Accession number and patient id must both lead to it, and nothing may contradict.
struct StudyMatch {
  private let study: ImagingStudy
  private let set: WorkingSet
  /// A message about one of these items may change the outcome.
  private(set) var awaited: [RecordKey] = []

  private var issuers: [String] { [study.assigningAuthority, study.universalId].compactMap(\.self) }

  init(_ study: ImagingStudy, in set: WorkingSet) {
    self.study = study
    self.set = set
  }

  /// - Throws: a ``ReviewReason`` if there is none.
  mutating func order() async throws -> Order {
    guard !study.hasTwoPatients else { throw ReviewReason.twoPatients }
    guard !study.hasDifferingSeries else { throw ReviewReason.differingSeries }
    guard let number = study.recordNumber else { throw ReviewReason.noPatientID }
    guard let accession = study.accessionNumber else { throw ReviewReason.noAccession }
    awaited = [RecordKey(orderNumber: accession, Order.name(\.accessionNumber))]
    let lookup = try await OrderLookup(accession, as: [\.accessionNumber], in: set)
    let patients = try await lookup.patients(beside: number, of: issuers)
    let found = try await lookup.orders(of: patients)
    if found.isEmpty, lookup.entries.isEmpty { throw ReviewReason.noOrder }
    awaited += patients.map(\.key)
    var fitting: [Order] = []
    var reason = ReviewReason.otherPatient
    for (order, patient) in found where patient.hasNumber(number) {
      if let objection = try await objection(to: patient, number) { reason = objection } else { fitting.append(order) }
    }
    if fitting.isEmpty { throw reason }
    return try choose(among: fitting)
  }

  private func objection(to patient: Patient, _ number: String) async throws -> ReviewReason? {
    if let issuer = issuers.first, !patient.knownIdentifiers.isEmpty {
      let stated = PatientIdentifier(number: number, authority: issuer, universalID: issuers.dropFirst().first)
      guard patient.knownIdentifiers.includes(stated) else { return .otherIssuer }
    }
    // Images with the number of a merged patient also have that patient's name.
    var profiles = [patient]
    for identifier in patient.knownIdentifiers where identifier.number == number && number != patient.recordNumber {
      let matches = try await PatientIndex(set: set).matches(of: identifier)
      profiles += matches.filter { $0.patient == patient }.flatMap(\.profiles)
    }
    return objection(toAll: profiles)
  }

  /// Nil if name and date of birth fit one of them.
  func objection(toAll candidates: [Patient]) -> ReviewReason? {
    let profiles = candidates.filter { Person(study).likeness(to: $0).born != false }
    if profiles.isEmpty { return .otherBirthDate }
    return profiles.contains(where: hasName) ? nil : .otherName
  }

  private func hasName(of profile: Patient) -> Bool {
    let parts = [study.lastName, study.firstName].map {
      ($0 ?? "").split(separator: "=", omittingEmptySubsequences: false).map(String.init)
    }
    let names = zip(parts[0], parts[1] + ["", ""]).flatMap { family, given in
      let withoutInitial = given.dropLast().last == " " ? String(given.dropLast(2)) : given
      return [given, withoutInitial].map { Person(family: family, given: $0, born: study.dateOfBirth) }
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
    prefer { $0.accessionNumber == study.accessionNumber }
    prefer { $0.dicomStudyUid == study.dicomStudyUid }
    prefer { order in study.series.contains { $0.modality == order.modality ?? $0.modality } }
    orders.removeAll { $0.orderStatus == .cancelled }
    guard orders.count == 1 else { throw orders.isEmpty ? .cancelledOrder : .severalOrders }
    guard !study.refusedOrders.contains(RefusedOrder([\.orderId: orders[0].id])) else { throw .takenOff }
    return orders[0]
  }
}
