internal import Environment
internal import Raft

/// One file of the log in memory.
final class Segment {
  struct Usage: Equatable {
    var entries = 0
    var bytes = 0

    mutating func add(_ slot: Slot) { (entries, bytes) = (entries + 1, bytes + Int(slot.length)) }
  }

  let sequence: UInt32
  let path: String
  let file: any File
  let sectors: Int
  /// Where the next batch goes.
  var nextSector: Int
  /// The live entries that lie here, by group.
  private(set) var live: [GroupID: Usage] = [:]
  /// Groups whose newest state record lies here.
  var states = 0

  init(sequence: UInt32, path: String, file: any File, sectors: Int, nextSector: Int = 1) {
    self.sequence = sequence
    self.path = path
    self.file = file
    self.sectors = sectors
    self.nextSector = nextSector
  }

  var bytes: Int { sectors * Format.sectorBytes }

  var isPinned: Bool { states > 0 || !live.isEmpty }

  /// Payload bytes that one more batch may hold.
  func room(_ layout: SectorLayout) -> Int {
    min((sectors - nextSector) * layout.payloadBytes, layout.batchBytesMax(sectors: sectors))
  }

  func add(_ slot: Slot, of group: GroupID) { add(Usage(entries: 1, bytes: Int(slot.length)), of: group) }

  func add(_ more: Usage, of group: GroupID) {
    guard more.entries > 0 else { return }
    let usage: Usage = live[group] ?? Usage()
    live[group] = Usage(entries: usage.entries + more.entries, bytes: usage.bytes + more.bytes)
  }

  func drop(_ gone: Usage, of group: GroupID) {
    guard var usage = live[group], usage.entries >= gone.entries else {
      fatalError("Segment \(sequence) drops an entry of group \(group.rawValue) that it does not hold.")
    }
    usage.entries -= gone.entries
    usage.bytes -= gone.bytes
    live[group] = usage.entries == 0 ? nil : usage
  }
}
