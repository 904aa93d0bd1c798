import Dispatch
import Foundation
import Testing

@testable import OS
@testable import Topology

@Suite struct LockTests {
  /// Two commands that replace one file at once used to take away each other's unfinished one.
  @Test func writersOfOneFileDoNotDisturbEachOther() throws {
    let folder = try temporaryFolder()
    let failures = (0..<8).map { _ in Counter() }
    DispatchQueue.concurrentPerform(iterations: 8) { writer in
      for turn in 0..<50 {
        do { try Files.replace(folder.statePath, with: "\(writer) \(turn)") } catch { failures[writer].add() }
      }
    }
    #expect(failures.allSatisfy { $0.value == 0 })
    #expect(Files.names(in: folder.path) == ["state.json"])
  }

  @Test func whatAKilledWriterLeftIsRemoved() throws {
    let folder = try temporaryFolder()
    for name in ["state.json.7-1.new", "cluster.json.new", "tables.json.7-2.new", "mine.new"] {
      try Data().write(to: URL(filePath: "\(folder.path)/\(name)"))
    }
    folder.removeUnfinishedFiles()
    #expect(Files.names(in: folder.path) == ["mine.new"])
  }

  /// Else two supervisors could hold the folder: one the removed file, one the new one.
  @Test func aLockOnARemovedFileIsNone() throws {
    let folder = try temporaryFolder()
    let held = try #require(try folder.lock())
    try Files.removeTree(folder.lockPath)
    #expect(!Files.isOpen(held, at: folder.lockPath))
    let next = try #require(try folder.lock())
    #expect(Files.isOpen(next, at: folder.lockPath) && !Files.isOpen(held, at: folder.lockPath))
    FileLock.release(held)
    FileLock.release(next)
  }

  @Test func whoClearsAwayIsAloneAndOthersAreTogether() throws {
    let folder = try temporaryFolder()
    let together = try (0..<2).map { _ in try #require(try CommandLock.take(.together, folder)) }
    #expect(try CommandLock.take(.alone, folder) == nil)
    for held in together { FileLock.release(held) }
    let alone = try #require(try CommandLock.take(.alone, folder))
    #expect(try CommandLock.take(.together, folder) == nil)
    FileLock.release(alone)
  }

  @Test func aRemovedFolderIsStillNamedAsItsProcessesWere() throws {
    let folder = try temporaryFolder()
    let path = folder.path + "/a b"
    #expect(DataFolder(removed: folder.path) == nil)
    #expect(DataFolder(removed: path)?.path == path && DataFolder(removed: path + "/c")?.path == path + "/c")
  }
}

@Suite struct ShellWordTests {
  @Test func aWordIsQuotedOnlyWhereAShellWouldChangeIt() {
    for plain in ["/tmp/x-1", "a_b.c", "n1,n2"] { #expect(ShellWord.quoted(plain) == plain) }
    #expect(ShellWord.quoted("my data") == "'my data'")
    #expect(ShellWord.quoted("") == "''")
    #expect(ShellWord.quoted("~/x") == "'~/x'")
    #expect(ShellWord.quoted("it's") == #"'it'\''s'"#)
  }

  /// What a shell makes of the word is the text again.
  @Test func aShellReadsEveryWordAsItWas() throws {
    let folder = try temporaryFolder()
    for text in ["a b", "it's", "$HOME `id` \"x\" \\", "a\nb", "*", "é", "'"] {
      let shell = Process()
      shell.executableURL = URL(filePath: "/bin/sh")
      shell.arguments = ["-c", "printf %s \(ShellWord.quoted(text)) > '\(folder.path)/out'"]
      try shell.run()
      shell.waitUntilExit()
      #expect(Files.text(folder.path + "/out") == text)
    }
  }

  @Test func messagesNameACommandThatReachesTheCluster() throws {
    let folder = try DataFolder(making: try temporaryFolder().path + "/my data")
    #expect(folder.command("start n1") == "gantry cluster start n1 --data '\(folder.path)'")
    let message = refusal { () throws(CommandError) in _ = try ClusterDescription.ofRunning(folder) }
    #expect(message?.hasSuffix("gantry cluster up --topology local --data '\(folder.path)'") == true)
  }
}

private final class Counter: @unchecked Sendable {
  private let lock = NSLock()
  private var count = 0

  var value: Int { lock.withLock { count } }
  func add() { lock.withLock { count += 1 } }
}
