internal import FHIRKit
package import FHIRModel
package import Items

/// Leads from the department's retired Patients to their survivors. The draft relies on the Patients that are read.
package struct MergedPatients {
  private static let prefix = "Patient/\(FHIRSettings.derivedPrefix)"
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

  /// The resource with references to the survivors. A stored Bundle stays as it is.
  package func relinked(_ resource: JSONValue) async throws -> JSONValue {
    let keepsVersions = Self.recordTypes.contains(resource["resourceType"]?.text ?? "")
    var references: Set<String> = []
    resource.visitObjects {
      if let text = $0["reference"]?.text, text.hasPrefix(Self.prefix) { references.insert(text) }
    }
    var survivors: [String: String] = [:]
    for reference in references where !(keepsVersions && reference.contains("/_history/")) {
      survivors[reference] = try await survivor(of: reference)?.description
    }
    if survivors.isEmpty { return resource }
    return Definitions.r4.replacingLinks(in: resource) { link, isReference in isReference ? survivors[link] : nil }
  }
}
