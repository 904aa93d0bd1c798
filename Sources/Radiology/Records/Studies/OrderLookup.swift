/// Finds the orders that a number may mean. It does not judge whose they are.
struct OrderLookup {
  typealias Found = (order: Order, patient: Patient)

  let set: WorkingSet
  let number: String
  /// Of the gateway's items that list orders by their numbers.
  private(set) var entries: [OrderListEntry] = []

  private var index: PatientIndex { PatientIndex(set: set) }

  init(_ number: String, as fields: [Order.TextField], in set: WorkingSet) async throws {
    self.set = set
    self.number = number
    for field in fields {
      entries += OrderList(try await set.item(RecordKey(orderNumber: number, Order.name(field)))).orders
    }
  }

  /// The profiles that the order's number or a patient's number leads to, after all merges.
  func patients(beside recordNumber: String, of issuers: [String] = []) async throws -> [Patient] {
    // The entries of earlier releases name no patient.
    let authorities = issuers + entries.filter { $0.leadsTo == nil }.compactMap { $0.facility }
    let keys = authorities.flatMap { PatientIdentifier(number: recordNumber, authority: $0).keys }
    set.expect(keys)
    var ids: [String] = []
    for key in [RecordKey(mrn: recordNumber)] + keys {
      ids += PatientIndex.patients(of: PatientPointer(try await set.look(at: key)))
    }
    if let sample = RecordKey(sample: recordNumber) { ids.append(try await set.look(at: sample).patientID) }
    var found: [Patient] = []
    for id in ids + entries.reversed().compactMap({ $0.leadsTo }) where found.count < RecordLimits.candidatesMax {
      let patient = try await index.follow(id).patient
      if patient.exists, !found.contains(patient) { found.append(patient) }
    }
    return found
  }

  /// Each message writes its patient's profile, so the profile guards these reads.
  func orders(of patients: [Patient], orWithID id: String? = nil) async throws -> [Found] {
    var found: [Found] = []
    for patient in patients {
      let begun = Study(try await set.look(at: Study.key(number, of: patient.patientID)))
      let ids = Set(
        (entries.map { $0.orderId } + [begun.orderId, sampleOrder(of: patient), id]).compactMap(\.self))
      let keys = ids.sorted().map { Order.key($0, of: patient.patientID) }
      set.expect(keys)
      for key in keys {
        let order = Order(try await set.look(at: key))
        if order.exists { found.append((order, patient)) }
      }
    }
    return found
  }

  /// A sample order stores no accession number before it begins. `ACC00000703` is that of `o-000007-3`.
  private func sampleOrder(of patient: Patient) -> String? {
    let digits = patient.patientID.dropFirst("p-".count)
    guard patient.mrn.flatMap(RecordKey.init(sample:)) == patient.key, number.dropLast(2) == "ACC\(digits)" else {
      return nil
    }
    return UInt(number.suffix(2)).map { "o-\(digits)-\($0)" }
  }
}

extension Patient {
  /// A profile that no message has named has only its `mrn`.
  func hasNumber(_ number: String) -> Bool { self.mrn == number || knownIdentifiers.contains { $0.number == number } }
}
