internal import FHIRDepartment
internal import FHIRKit
internal import FHIRStore
internal import Items

extension FHIRCall {
  /// The department's files stay in their bucket, and are read as Binaries. Nil if the request asks for none of them.
  func departmentFile(for request: FHIRRequest) async throws -> JSONValue? {
    guard request.type == "Binary", request.version == nil, store.id == FHIRSettings.defaultDatastore,
      let id = request.id, id.hasPrefix(FHIRSettings.derivedPrefix), let file = try await files.find(id)
    else { return nil }
    try await require(request.interaction.action, patients: [file.patient])
    return try await file.binary(id)
  }
}

extension ChartFile {
  func binary(_ id: String) async throws -> JSONValue {
    .members([
      "resourceType": .text("Binary"), "id": .text(id), "contentType": .text(contentType),
      "securityContext": .members(["reference": .text("Patient/\(patient)")]),
      "data": .string(Base64.encode(try await read())),
    ])
  }
}
