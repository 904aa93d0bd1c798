internal import FHIRKit
package import FHIRModel
internal import FHIRSearch
package import Items

/// Leads from the department's retired Patients to their survivors. The draft relies on the Patients that are read.
package struct MergedPatients {
  private static let prefix = "Patient/\(FHIRSettings.derivedPrefix)"
  private static let visitPrefix = "Encounter/\(FHIRSettings.derivedPrefix)"
  /// They record what happened to one version, so a reference with a version stays.
  private static let recordTypes = ["AuditEvent", "Provenance"]

  private let draft: WriteDraft

  package init(in draft: WriteDraft) { self.draft = draft }

  /// The last of a chain of merges. Nil unless the reference is relative, and names a retired Patient.
  package func survivor(of reference: String) async throws -> ResourceKey? {
    guard reference.hasPrefix(Self.prefix) else { return nil }
    var chain: [ResourceKey] = []
    var next = ResourceKey(reference: reference)
    while let key = next, let patient = try await draft.latest(key), patient.owner != nil, !patient.isDeletion {
      if chain.contains(key) { return nil }
      chain.append(key)
      let link = try patient.resource()["link"]?.elements?.first { $0["type"]?.text == "replaced-by" }
      next = link?["other"]?["reference"]?.text.flatMap(ResourceKey.init(reference:))
    }
    return chain.dropFirst().last
  }

  /// The resource with references to the survivors, and to their visits. A stored Bundle stays as it is.
  package func relinked(_ resource: JSONValue) async throws -> JSONValue {
    let keepsVersions = Self.recordTypes.contains(resource["resourceType"]?.text ?? "")
    var references: Set<String> = []
    resource.visitObjects { object in
      guard let text = object["reference"]?.text, [Self.prefix, Self.visitPrefix].contains(where: text.hasPrefix)
      else { return }
      references.insert(text)
    }
    var survivors: [String: String] = [:]
    for reference in references where !(keepsVersions && reference.contains("/_history/")) {
      let key = try await reference.hasPrefix(Self.prefix) ? survivor(of: reference) : joinedVisit(for: reference)
      survivors[reference] = key?.description
    }
    if survivors.isEmpty { return resource }
    return Definitions.r4.replacingLinks(in: resource) { link, isReference in isReference ? survivors[link] : nil }
  }

  /// If both patients had one visit, a merge deletes the retired one's Encounter. This is the survivor's.
  private func joinedVisit(for reference: String) async throws -> ResourceKey? {
    guard let key = ResourceKey(reference: reference), let deletion = try await draft.latest(key), deletion.isDeletion,
      let patient = deletion.patients.first, let survivor = try await survivor(of: "Patient/\(patient)"),
      let last = try await draft.view.version(deletion.version - 1, of: key), !last.isDeletion,
      let number = try last.resource()["identifier"]?[0]
    else { return nil }
    let criteria = [("patient", survivor.description), ("identifier", SearchQuery.token(of: number))]
    let visits = try await draft.matches(SearchQuery(type: key.type, parameters: criteria, base: ""), limit: 2)
    return visits.count == 1 ? visits[0].key : nil
  }
}
