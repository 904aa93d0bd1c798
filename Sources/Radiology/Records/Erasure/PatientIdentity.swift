/// Who an erasure would remove. It is for a person at a terminal, and never for a log or an error.
package struct PatientIdentity: Sendable {
  /// What stands for the date of birth of a profile that has none.
  package static let unknownDay = "unknown"

  package let name: String
  package let born: String

  /// Nil if nothing is left to decide: the erasure has begun or ended already.
  package init?(of erasure: PatientErasure) async throws {
    let profile = Patient(try await erasure.table.get(Patient.key(erasure.patient)))
    let hasItems = try await !erasure.table.page(of: profile.key.partition, limit: 1).items.isEmpty
    guard hasItems, try await erasure.startedAt() == nil else { return nil }
    let parts = [profile.lastName, profile.firstName].compactMap(\.self)
    name = parts.isEmpty ? "a patient without a name" : parts.joined(separator: ", ")
    born = profile.dateOfBirth.flatMap { $0.isEmpty ? nil : $0 } ?? Self.unknownDay
  }

  /// Whether the id is one of Gantry's digests. With a wrong character, such an id finds nobody.
  package static func isDigest(_ id: String) -> Bool {
    id.hasPrefix("p-") && id.count == "p-".count + RecordKey.digest([]).count
      && id.dropFirst(2).allSatisfy(\.isHexDigit)
  }
}
