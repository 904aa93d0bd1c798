import Environment
import Foundation
import Settings
import Testing

@testable import ObjectStores

@Suite struct ArchiveOwnerTests {
  let scratch: Scratch

  init() throws { scratch = try Scratch() }

  private var plain: ArchiveSettings { ArchiveSettings(place: .folder(scratch.path + "/archive")) }

  private func archive(of cluster: String, at address: String = "new:1") -> ArchiveSettings {
    let nodes = [NodeAddress(name: "n1", node: 1, address: address, zone: "")]
    return plain.claimed(by: ArchiveClaimant(cluster: cluster, nodes: nodes, settingsPath: nil))
  }

  /// As a node on several hosts sees it.
  private func archive(ofNode name: String) throws -> ArchiveSettings {
    var settings = archive(of: "new")
    let data = "\(scratch.path)/\(name)"
    try FileManager.default.createDirectory(atPath: data, withIntermediateDirectories: true)
    settings.claimant?.nodeData = data
    return settings
  }

  @Test func aMissingArchiveNeverLooksEmptyAndOneAdoptionReachesAllNodes() throws {
    let coordinator = openArchive(archive(of: "new"))
    #expect(failure { try coordinator.put("a", []) }?.kind == .unavailable)
    let nodes = [try archive(ofNode: "n1"), try archive(ofNode: "n2")]
    for (number, node) in nodes.enumerated() { try openArchive(node).put("\(number)", []) }
    try FileManager.default.moveItem(atPath: "\(plain)", toPath: "\(plain).old")
    let second = openArchive(nodes[1])
    #expect(failure { try second.put("a", []) }?.kind == .unavailable)
    #expect(failure { _ = try second.get("0") }?.kind == .unavailable)
    #expect(failure { _ = try second.list(prefix: "", after: nil, limit: 1) }?.kind == .unavailable)
    // This is a beat that has passed its check just before.
    #expect(failure { _ = try ArchiveOwnership(nodes[1])?.write(.running, after: nil) }?.kind == .unavailable)
    #expect(!FileManager.default.fileExists(atPath: "\(plain)"))

    try ArchiveOwnership(nodes[0])?.adopt()
    try second.put("a", [])
    #expect(failure { _ = try second.get("0") }?.kind == .notFound)
    try FileManager.default.removeItem(atPath: "\(plain)")
    try FileManager.default.moveItem(atPath: "\(plain).old", toPath: "\(plain)")
    #expect(failure { try second.put("b", []) }?.description.contains("another archive") == true)
  }

  private func beatElsewhere(_ state: OwnerRecord.State) throws {
    let log = OwnerLog(of: plain)
    let record = OwnerRecord(state: state, cluster: "old", machine: .init(name: "far"), nodes: ["old:1"])
    #expect(try log.append(record, after: log.newest()))
  }

  private func ageNewestRecord() throws -> String {
    let path = "\(plain)/owner/\(try #require(try OwnerLog(of: plain).newest()).object.name)"
    try FileManager.default.setAttributes([.modificationDate: Date(timeIntervalSinceNow: -3_600)], ofItemAtPath: path)
    return path
  }

  @Test func aClusterThatHasSeenTheOwnerRunNeverClaimsByItself() throws {
    try beatElsewhere(.running)
    let store = openArchive(archive(of: "new"))
    #expect(failure { try store.put("a", []) }?.kind == .unavailable)
    try beatElsewhere(.running)
    #expect(failure { try store.put("a", []) }?.kind == .refused)
    try beatElsewhere(.released)
    #expect(failure { try store.put("a", []) }?.kind == .refused)
    try ArchiveOwnership(archive(of: "new"))?.take(getsNewID: false)
    try store.put("a", [])
  }

  @Test func aSilentOwnerLosesEveryPartOfTheArchive() throws {
    try beatElsewhere(.running)
    _ = try ageNewestRecord()
    try openArchive(archive(of: "new").part("documents")).put("a", [1])
    OwnerHeartbeat(archive(of: "new"))?.release()
    let former = openArchive(archive(of: "old").part("documents"))
    #expect(failure { try former.put("b", []) }?.description.contains("has taken over") == true)
    #expect(failure { try former.delete("a") }?.kind == .refused)
    #expect(try former.get("a") == [1])
  }

  @Test func onlyAClusterAtItsAddressReplacesAStoppedOwner() throws {
    try beatElsewhere(.stopped)
    _ = try ageNewestRecord()
    #expect(failure { try openArchive(archive(of: "new")).put("a", []) }?.kind == .refused)
    try openArchive(archive(of: "salvaged", at: "old:1")).put("a", [])
  }

  @Test func aDamagedRecordOnlyDelays() throws {
    try beatElsewhere(.stopped)
    try Data("rot".utf8).write(to: URL(fileURLWithPath: ageNewestRecord()))
    let store = openArchive(archive(of: "new"))
    #expect(failure { try store.put("a", []) }?.kind == .unavailable)
    _ = try ageNewestRecord()
    try store.put("a", [])
  }

  @Test func aTrialBehavesLikeACopyAndLeavesItsOriginAlone() throws {
    var settings = ArchiveSettings(place: .folder(scratch.path + "/trial"))
    settings.origin = plain
    let trial = openPlace(of: settings)
    let origin = openPlace(of: plain)
    let copy = FolderStore(scratch.path + "/copy")
    let names = (0..<12).map { "\($0 % 2)/\($0)" }
    for name in names.prefix(8) {
      try origin.put(name, [])
      try copy.put(name, [])
    }
    let before = try origin.list(prefix: "", after: nil, limit: 100)
    var random = SeededRandom(seed: 1)
    for step in UInt8(0)..<100 {
      let name = names[Int(random.next() % 12)]
      if random.next() % 2 == 0 {
        #expect(failure { try trial.put(name, [step]) }?.kind == failure { try copy.put(name, [step]) }?.kind)
      } else {
        try trial.delete(name)
        try copy.delete(name)
      }
      #expect((try? trial.get(name)) == (try? copy.get(name)))
      let listed = try trial.list(prefix: "", after: name, limit: 3).map(\.name)
      #expect(try listed == copy.list(prefix: "", after: name, limit: 3).map(\.name))
    }
    #expect(try origin.list(prefix: "", after: nil, limit: 100) == before)
  }
}
