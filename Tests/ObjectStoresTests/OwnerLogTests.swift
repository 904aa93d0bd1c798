import Environment
import Foundation
import Settings
import Testing

@testable import ObjectStores

@Suite struct OwnerLogTests {
  let scratch: Scratch
  private let record = OwnerRecord(state: .running, cluster: "own")

  init() throws { scratch = try Scratch() }

  private var log: OwnerLog { OwnerLog(of: ArchiveSettings(place: .folder(scratch.path))) }
  private var store: FolderStore { FolderStore(scratch.path + "/owner") }

  private func names() throws -> [String] { try store.list(prefix: "9", after: nil, limit: 100).map(\.name) }

  private func beat() throws { #expect(try log.append(record, after: log.newest())) }

  /// As earlier releases read a name.
  private func numbers(_ name: String) -> [Int] { name.split(separator: "-").compactMap { Int($0) } }

  private func beatAsEarlierRelease() throws {
    let last = try #require(try names().first)
    try store.put("\(numbers(last)[0])-\(numbers(last)[1] - 1)", store.get(last))
    if numbers(last)[1] != 9_999_999_999 { try store.delete(last) }
  }

  @Test func noDeletedNameLiesBetweenTheFirstTwo() throws {
    for _ in 0..<6 { try beat() }
    #expect(
      try names() == [
        "9999999999-9999998x/beat-9999998995", "9999999999-9999998x/beat-9999998996", "9999999999-9999999999",
      ])
  }

  @Test func aFullGroupIsFollowedByTheNext() throws {
    try beat()
    try store.put("9999999999-9999998x/beat-9999998000", store.get("9999999999-9999999999"))
    for _ in 0..<2 { try beat() }
    #expect(
      try names() == [
        "9999999999-9999997x/beat-9999997998", "9999999999-9999997x/beat-9999997999", "9999999999-9999999999",
      ])
  }

  @Test(arguments: 0..<32) func eachBeatOfMixedReleasesSortsFirst(pattern: Int) throws {
    try beat()
    for step in 0..<5 {
      let before = try #require(try log.newest()).beat
      if pattern >> step & 1 == 0 { try beat() } else { try beatAsEarlierRelease() }
      let newest = try #require(try log.newest())
      #expect(newest.beat < before)
      #expect(try numbers(names()[0]) == [newest.term, newest.beat])
    }
  }

  @Test func aStrayFileHidesNoRecord() throws {
    try beat()
    try store.put("9.txt", [])
    #expect(try log.newest()?.record.cluster == "own")
  }
}
