internal import Client
internal import FHIRDepartment
internal import FHIRKit
internal import FHIRModel
internal import FHIRSearch
internal import FHIRStore
internal import Items
internal import TimeZones
internal import WebService

/// What all interactions of one HTTP request share.
struct FHIRCall {
  let store: ResourceStore
  let files: ChartFiles
  /// Without a slash at its end.
  let base: String
  let zone: TimeZoneRules
  private let web: any WebCall
  private let access: FHIRAccess
  private let preferences: Set<String>

  init(_ web: any WebCall, stores: ResourceStores, access: FHIRAccess, files: ChartFiles) throws {
    self.files = files
    zone = stores.settings.timeZone
    let named = web.parameters["datastore"]
    if let named, !ResourceKey.isID(named) { throw FHIRRefusal(404, "not-found", "There is no such datastore.") }
    (self.web, self.access, store) = (web, access, stores[named ?? FHIRSettings.defaultDatastore])
    base = web.origin + (named.map { "/datastore/\($0)/r4" } ?? "")
    let stated = (web.headers["prefer"] ?? "").lowercased().filter { !" \"".contains($0) }
    preferences = Set(stated.split { ",;".contains($0) }.map(String.init))
  }

  /// - Parameter preference: in lower case.
  func prefers(_ preference: String) -> Bool { preferences.contains(preference) }

  /// Throws unless the caller may do this. The audit trail gets the patients.
  func require(_ action: String, patients: [String] = []) async throws {
    for patient in patients.isEmpty ? [nil] : patients as [String?] {
      try await web.require(access.to(action, datastore: store.id, patient: patient))
    }
  }

  /// Comes before any look at the datastore.
  func admit(_ request: FHIRRequest) async throws {
    let patients = FHIRAccess.patients(type: request.type, id: request.id, query: request.query)
    try await require(request.interaction.action, patients: patients)
    // Its answer shows the rest of the resource.
    if request.isPatch { try await require(Interaction.readAction) }
  }

  func note(shown versions: [ResourceVersion]) {
    for patient in versions.flatMap(\.patients) { web.note(listed: FHIRService.auditKey(ofPatient: patient)) }
  }

  /// Nil unless the reference begins with this base. Other servers and host names would not know it for their own.
  func relative(_ reference: String) -> String? {
    guard reference.utf8.starts(with: base.utf8), let key = ResourceKey(reference: reference),
      reference.hasPrefix("\(base)/\(key)")
    else { return nil }
    return String(reference.dropFirst(base.count + 1))
  }

  /// The links of a page.
  func links(to path: String, own: SearchQuery.Parameters, next: SearchQuery.Parameters?) -> [JSONValue] {
    [("self", own), ("next", next)].compactMap { (relation: String, query: SearchQuery.Parameters?) in
      guard let pairs = query?.map({ "\(PercentText.encoded($0))=\(PercentText.encoded($1))" }) else { return nil }
      let url = "\(base)/\(path)\(pairs.isEmpty ? "" : "?")\(pairs.joined(separator: "&"))"
      return .members(["relation": .text(relation), "url": .text(url)])
    }
  }
}
