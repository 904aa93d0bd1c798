internal import Dates
package import FHIRModel
package import Items

/// One state of a resource, or its deletion.
package struct ResourceVersion: Sendable {
  /// The raw values are stored.
  package enum Method: String, Sendable {
    case post = "POST"
    case put = "PUT"
    case delete = "DELETE"
  }

  /// Counts the versions of all resources of a datastore, from 1.
  package let number: Int
  /// The ``number`` of the resource's first version.
  let serial: Int
  package let key: ResourceKey
  package let version: Int
  package let updatedMs: Int
  package let method: Method
  /// The source that the service derives it from. Nil for a user's resource.
  package let owner: String?
  /// The ids of the patients whom it is about.
  package let patients: [String]
  /// Compact JSON. Empty for a deletion.
  package let body: [UInt8]

  package var isDeletion: Bool { method == .delete }

  package func resource() throws -> JSONValue { try JSONValue(parsing: body) }
}

extension JSONValue {
  /// The resource without the two members that the store sets.
  package var unstamped: JSONValue { withStamp([]) }

  func stamped(version: Int, atMs: Int) -> JSONValue {
    withStamp(
      Self.members(["versionId": .text("\(version)"), "lastUpdated": .text(CalendarTime(ms: atMs).preciseISO)]).fields)
  }

  private func withStamp(_ stamp: [Member]) -> JSONValue {
    let meta = stamp + (self["meta"]?.fields(but: ["versionId", "lastUpdated"]) ?? [])
    let head = JSONValue(fields: [
      "resourceType": self["resourceType"], "id": self["id"], "meta": meta.isEmpty ? nil : .object(meta),
    ])
    return .object(head.fields + fields(but: ["resourceType", "id", "meta"]))
  }

  private func fields(but names: [String]) -> [Member] {
    fields.filter { member in !names.contains { $0.utf8.elementsEqual(member.name) } }
  }
}
