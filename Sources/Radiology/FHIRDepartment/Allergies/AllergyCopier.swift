internal import FHIRModel
internal import FHIRSearch
internal import FHIRStore
internal import Items
internal import OS
internal import Records

/// Brings clients' allergies into the charts, for the worklist, the board and the doubt about contrast.
///
/// It keeps no checkpoint: each chart is compared whenever it is shown, and all are shown at a start.
final class AllergyCopier {
  /// Of one patient, with those that the chart shows.
  private static let resourcesMax = 2_000

  private let table: RecordTable
  private let store: ResourceStore
  private let allergies: ClientAllergies
  private var followed: Int
  /// The ids of the Patients that clients' allergies name, or once named. Other charts cost no read.
  private var named: Set<String>
  /// An erasure leaves no version that names its patient, so all named ones are compared again.
  private var unchecked: [String] = []

  init(_ store: ResourceStore, table: RecordTable, from view: ResourceView) async throws {
    self.table = table
    self.store = store
    allergies = ClientAllergies(of: view.origin)
    followed = view.count
    named = try await view.patients(ofClients: AllergyResource.type, changedAfter: 0)
  }

  /// The charts whose allergies may have changed since the last call.
  ///
  /// - Parameter hasRoom: whether it may add some of those that an erasure left to compare.
  func changedCharts(in view: ResourceView, hasRoom: Bool) async throws -> [String] {
    let changed = try await view.patients(ofClients: AllergyResource.type, changedAfter: followed)
    let step = unchecked.suffix(hasRoom ? ChartLimits.commitChartsMax : 0)
    let keys = changed.union(step).map { ResourceKey("Patient", $0) }
    let owners = keys.isEmpty ? [] : try await view.owners(of: keys)
    named.formUnion(changed)
    unchecked = view.hasErasure(after: followed) ? Array(named) : unchecked.dropLast(step.count)
    followed = view.count
    return owners.compactMap { ChartItems.patient(ofOwner: $0.owner) }
  }

  func update(_ profile: Patient) async throws {
    let id = ChartItems.id(ofPatient: profile.patientID)
    guard named.contains(id) || allergies.areIn(profile) else { return }
    named.insert(id)
    do {
      try await allergies.copy(to: profile.patientID, in: table, from: read)
    } catch {
      throw CommandError("allergies from FHIR clients do not reach worklist and board: \(error)")
    }
  }

  private func read(_ patients: [String]) async throws -> (entries: [ClinicalEntry], areAll: Bool) {
    let references = patients.map { "Patient/\(ChartItems.id(ofPatient: $0))" }.joined(separator: ",")
    let query = try SearchQuery(type: AllergyResource.type, parameters: [("patient", references)], base: "")
    let found = try await store.view().matches(query, limit: Self.resourcesMax)
    // All servers must leave out the same ones, if some do not fit.
    let clients = found.filter { $0.owner == nil }.sorted { $0.number < $1.number }
    return (
      try clients.flatMap { AllergyResource(resource: try $0.resource()).entries }, found.count < Self.resourcesMax
    )
  }
}
