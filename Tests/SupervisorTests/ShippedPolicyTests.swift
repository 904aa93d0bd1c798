import Foundation
import Items
import ServiceKit
import Testing

@testable import Topology

/// Packages and Kubernetes give the services the files of `deploy/policies`. They must say what a topology grants.
@Suite struct ShippedPolicyTests {
  private struct Right: Hashable {
    let action: String
    let resource: String

    func covers(_ other: Right) -> Bool {
      fnmatch(action, other.action, 0) == 0 && fnmatch(resource, other.resource, 0) == 0
    }

    /// A topology allows that for every table, but only the department's has a stream.
    var readsNoStream: Bool {
      ["dynamodb:DescribeStream", "dynamodb:GetShardIterator", "dynamodb:GetRecords"].contains(action)
        && !resource.contains("ris-patient-tracking")
    }
  }

  private static let root = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
    .deletingLastPathComponent()

  @Test func eachFileHasTheRightsThatATopologyGrants() throws {
    let topology = try Topology.load(Self.root.appending(path: "Cluster/topologies/radiology.yaml").path)
    let folder = Self.root.appending(path: "deploy/policies")
    let files = try FileManager.default.contentsOfDirectory(atPath: folder.path)
    #expect(!files.isEmpty)
    for file in files {
      let name = file == "hl7.json" ? "gateway" : String(file.dropLast(".json".count))
      let process = try #require(topology.services.first { $0.name == name })
      let granted = try rights(in: Array(EnrolledUser(process: name, rights: process.service.rights).policy.utf8))
      let shipped = try rights(in: Array(Data(contentsOf: folder.appending(path: file))))
      let lacking = granted.filter { right in !right.readsNoStream && !shipped.contains { $0.covers(right) } }
      // Outside a topology, a service makes its own table.
      let surplus = shipped.filter { $0.action != "dynamodb:CreateTable" && !granted.contains(where: $0.covers) }
      #expect(lacking == [] && surplus == [], "\(file)")
    }
  }

  private func rights(in policy: [UInt8]) throws -> [Right] {
    let found = try #require(try JSONValue(parsing: policy)["Statement"])
    return (found.elements ?? [found]).flatMap { (statement: JSONValue) -> [Right] in
      let actions: [String] = statement["Action"]?.elements?.compactMap(\.text) ?? []
      let resources: [String] = statement["Resource"]?.elements?.compactMap(\.text) ?? []
      return actions.flatMap { action in resources.map { Right(action: action, resource: $0) } }
    }
  }
}
