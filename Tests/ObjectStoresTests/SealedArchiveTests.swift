import Environment
import Foundation
import KeyRings
import ObjectStores
import Settings
import Testing

@Suite struct SealedArchiveTests {
  let scratch: Scratch
  let item: [UInt8] = Array("a patient's name".utf8)

  init() throws {
    scratch = try Scratch()
    for name: String in ["master", "other"] { try MasterKeys.createFile("\(scratch.path)/\(name)") }
  }

  private func settings(_ key: String?) -> ArchiveSettings {
    ArchiveSettings(place: .folder(scratch.path + "/archive"), encryption: key.map { .file("\(scratch.path)/\($0)") })
  }

  private var files: FolderStore { FolderStore(scratch.path + "/archive") }

  @Test func onlyTheMasterKeyOpensIt() throws {
    try openArchive(settings(nil)).put("earlier", item)
    try openArchive(settings("master")).put("later", item)
    #expect(!(try files.get("later").contains(item)))
    let archive: any ObjectStore = openArchive(settings("master"))
    #expect(try [archive.get("earlier"), archive.get("later")] == [item, item])
    #expect(try archive.list(prefix: "", after: nil, limit: 2).map(\.name) == ["earlier", "later"])
    #expect(failure { _ = try openArchive(settings(nil)).get("later") }?.kind == .refused)
    #expect(
      failure { _ = try openArchive(settings("other")).get("later") }?.description.hasPrefix("wrong master") == true)
    #expect(failure { try openArchive(settings("other")).put("third", item) }?.kind == .refused)
  }

  @Test func aChangedOrMovedObjectIsDamaged() throws {
    let archive: any ObjectStore = openArchive(settings("master"))
    try archive.put("one", item)
    var bytes: [UInt8] = try files.get("one")
    try files.put("moved", bytes)
    bytes[30] ^= 1
    try files.delete("one")
    try files.put("one", bytes)
    for name: String in ["one", "moved"] { #expect(failure { _ = try archive.get(name) }?.kind == .damaged) }
  }

  @Test func anEarlierMasterKeyMayBeForgottenAfterARewrap() throws {
    let path: String = scratch.path + "/master"
    try openArchive(settings("master")).put("one", item)
    try MasterKeys.addKey(toFile: path)
    try rewrapArchiveKeys(settings("master"))
    try MasterKeys(.file(path)).removeEarlierKeys(fromFile: path)
    #expect(try openArchive(settings("master")).get("one") == item)
  }
}
