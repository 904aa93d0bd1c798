import Environment
import Foundation
import Settings
import Testing

@testable import ObjectStores

final class Scratch: Sendable {
  let path: String = NSTemporaryDirectory() + "gantry-objects-\(UUID().uuidString)"

  init() throws { try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true) }
  deinit { try? FileManager.default.removeItem(atPath: path) }

  var files: [String] { (FileManager.default.subpaths(atPath: path) ?? []).sorted() }
}

func failure(_ body: () throws -> Void) -> ObjectStoreError? {
  do { try body() } catch { return error as? ObjectStoreError }
  return nil
}

@Suite struct FolderStoreTests {
  let scratch: Scratch

  init() throws { scratch = try Scratch() }

  @Test func aFileThatWasRewrittenWithItsSizeAndTimeIsNotTheListedOne() throws {
    let (store, path) = (FolderStore(scratch.path), scratch.path + "/a")
    func write(_ text: String) throws -> String? {
      try text.write(toFile: path, atomically: false, encoding: .utf8)
      try FileManager.default.setAttributes([.modificationDate: Date(timeIntervalSince1970: 1)], ofItemAtPath: path)
      return try store.list(prefix: "", after: nil, limit: 1).first?.tag
    }
    let tag = try write("old")
    #expect(try store.get("a", tag: tag, from: 0, count: 1) == Array("o".utf8))
    // The file system's clock moves in ticks.
    #expect(try (0..<10_000).contains { _ in try write("new") != tag })
    #expect(failure { _ = try store.get("a", tag: tag, from: 1, count: 2) }?.kind == .notFound)
  }

  /// Some file systems list names without their types.
  @Test func anEntryThatCannotBeExaminedIsNotTakenForAFile() throws {
    let folder = try OpenFolder(scratch.path)
    _ = try OpenFolder("inner", in: folder, create: true)
    #expect(try folder.isFolder("inner", Int(DT_UNKNOWN)))
    #expect(try !folder.isFolder("removed", Int(DT_UNKNOWN)))
    let tooLong = String(repeating: "n", count: 300)
    #expect(failure { _ = try folder.isFolder(tooLong, Int(DT_UNKNOWN)) } != nil)
  }

  @Test func anObjectIsNeverOverwritten() throws {
    let store: FolderStore = FolderStore(scratch.path + "/new/store")
    #expect(try store.list(prefix: "", after: nil, limit: 5).isEmpty)
    #expect(failure { _ = try store.get("a/b") }?.kind == .notFound)
    #expect(scratch.files.isEmpty)
    try store.put("a/b", [1, 2, 3])
    #expect(failure { try store.put("a/b", [4]) }?.kind == .exists)
    #expect(try store.get("a/b") == [1, 2, 3])
    #expect(try store.get("a/b", from: 1, count: 9) == [2, 3])
    #expect(try store.get("a/b", from: 7, count: 9) == [])
    try store.delete("a/b")
    try store.delete("a/b")
    #expect(scratch.files == ["new", "new/store"])
  }

  @Test func pagesAreThoseOfASortedList() throws {
    let store: FolderStore = FolderStore(scratch.path)
    // The signs around the slash show whether folders are sorted as their objects are.
    let names: [String] = ["a-1", "a.1", "a/1", "a/b/1", "a/b0", "a0", "b/c/d/e", "z", "é/1"]
    for name: String in names.reversed() { try store.put(name, Array(name.utf8)) }
    for prefix: String in ["", "a", "a/", "a/b", "b/c/d/", "é", "nothing", "../"] {
      for after: String in [""] + names + ["a/", "b/c"] {
        let expected: [String] = names.filter { $0.hasPrefix(prefix) && after.utf8.lexicographicallyPrecedes($0.utf8) }
        #expect(try store.list(prefix: prefix, after: after, limit: 3).map(\.name) == Array(expected.prefix(3)))
      }
    }
    #expect(try store.list(prefix: "a/b/", after: nil, limit: 3).map(\.sizeBytes) == [5])
  }

  @Test(arguments: ["", "..", "../x", "a/../../x", "/x", "a//b", "a/", ".", "a\0b", String(repeating: "n", count: 256)])
  func aNameThatIsNoPlainPathIsRefused(name: String) {
    let store: FolderStore = FolderStore(scratch.path + "/store")
    #expect(failure { try store.put(name, [1]) }?.kind == .refused)
    #expect(failure { _ = try store.get(name) }?.kind == .refused)
    #expect(failure { try store.delete(name) }?.kind == .refused)
    #expect(scratch.files.isEmpty)
  }

  @Test func noSymbolicLinkLeadsOutOfABucket() throws {
    try FolderStore(scratch.path + "/outside").put("file", [1])
    let buckets: Buckets = Buckets(.folder(scratch.path + "/buckets"))
    let bucket: any Bucket = try buckets.bucket("own")
    try bucket.put("first", [2])
    for (link, target) in [("own/folder", "outside"), ("own/file", "outside/file"), ("linked", "outside")] {
      try FileManager.default.createSymbolicLink(
        atPath: "\(scratch.path)/buckets/\(link)", withDestinationPath: "\(scratch.path)/\(target)")
    }
    #expect(failure { _ = try bucket.get("file") }?.kind == .refused)
    #expect(failure { _ = try bucket.get("folder/file") }?.kind == .refused)
    #expect(failure { try bucket.put("folder/new", [3]) }?.kind == .refused)
    #expect(failure { _ = try buckets.bucket("linked").get("file") }?.kind == .refused)
    #expect(failure { _ = try buckets.bucket("..") }?.kind == .refused)
    #expect(try bucket.list(prefix: "folder/", after: nil, limit: 9).isEmpty)
  }

  @Test func ofSimultaneousPutsExactlyOneWins() async throws {
    let store: FolderStore = FolderStore(scratch.path)
    let winners: [UInt8] = await withTaskGroup(of: UInt8?.self) { group in
      for byte: UInt8 in 0..<8 { group.addTask { failure { try store.put("a/b", [byte]) } == nil ? byte : nil } }
      return await group.compactMap { $0 }.reduce(into: []) { $0.append($1) }
    }
    #expect(try store.get("a/b") == winners)
    #expect(scratch.files == ["a", "a/b"])
  }
}
