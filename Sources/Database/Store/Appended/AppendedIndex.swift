internal import Bytes

/// Which blocks hold the rows of each strand, in order; a value, so that a view keeps its own.
///
/// Of a strand's rows those below its floor are gone. The floor is kept for as long as a file may hold some of them.
struct AppendedIndex {
  struct Strand {
    let id: [UInt8]
    /// The least key that may be there; empty: any.
    var floor: [UInt8] = []
    /// Ascending and apart.
    var runs: [AppendedRun] = []
    /// The newest file that holds a block of the strand, whether its rows are still there or not.
    var newestFile: UInt64 = 0

    /// Which of the runs lie in the files with these numbers.
    func range(in files: ClosedRange<UInt64>) -> Range<Int> {
      let start = runs.countBefore { $0.file.number < files.lowerBound }
      return start..<runs.countBefore { $0.file.number <= files.upperBound }
    }
  }

  /// Bytes of blocks. A block is live until its last row is gone.
  struct Usage {
    var live = 0
    var dead = 0

    static func + (left: Usage, right: Usage) -> Usage {
      Usage(live: left.live + right.live, dead: left.dead + right.dead)
    }
  }

  let keys: AppendedKeys
  /// Ascending.
  private(set) var strands: [Strand] = []
  private var usages: [UInt64: Usage] = [:]
  /// Of all files together.
  private(set) var total = Usage()
  /// Ascending. What is written next goes into the last or behind it.
  private(set) var files: [AppendedFile] = []

  init(_ keys: AppendedKeys) { self.keys = keys }

  var isEmpty: Bool { strands.isEmpty }

  mutating func add(_ runs: [AppendedRun]) {
    for run in runs {
      if files.last.map({ $0.number < run.file.number }) ?? true { files.append(run.file) }
      let place = self.place(of: keys.strand(of: run.first))
      if admit(run, at: place) { strands[place].runs.append(run) }
    }
  }

  /// Counts a new block. Returns false if its rows went while it was written.
  private mutating func admit(_ run: AppendedRun, at place: Int) -> Bool {
    strands[place].newestFile = max(strands[place].newestFile, run.file.number)
    let isLive = compareBytes(run.last, strands[place].floor) >= 0
    count(isLive ? Usage(live: run.count) : Usage(dead: run.count), in: run.file)
    return isLive
  }

  private mutating func countAsDead(_ runs: ArraySlice<AppendedRun>) {
    for run in runs { count(Usage(live: -run.count, dead: run.count), in: run.file) }
  }

  private mutating func count(_ change: Usage, in file: AppendedFile) {
    usages[file.number] = usage(of: file) + change
    total = total + change
  }

  func usage(of file: AppendedFile) -> Usage { usages[file.number] ?? Usage() }

  /// The blocks of a packed file take the place of those in its inputs, which are dead from here on.
  mutating func adopt(_ packed: PackedFile) {
    files.insert(packed.file, at: files.countBefore { $0.number < packed.file.number })
    for runs in packed.strands {
      let place = self.place(of: keys.strand(of: runs[0].first))
      let old = strands[place].range(in: packed.inputs)
      countAsDead(strands[place].runs[old])
      let live = runs.filter { admit($0, at: place) }
      strands[place].runs.replaceSubrange(old, with: live)
    }
  }

  /// Rows below `floor` of that strand are gone.
  mutating func raise(_ floor: [UInt8], of strand: [UInt8]) { raise(floor, at: place(of: strand)) }

  /// The strands from one key up to another are gone as a whole.
  mutating func remove(from: [UInt8], to: [UInt8]) {
    for place in strands.indices where isWithin(strands[place].id, from, to) { raise(to, at: place) }
  }

  private func isWithin(_ id: [UInt8], _ from: [UInt8], _ to: [UInt8]) -> Bool {
    compareBytes(from, id) <= 0 && compareBytes(id, to) < 0
  }

  private mutating func raise(_ floor: [UInt8], at place: Int) {
    guard compareBytes(strands[place].floor, floor) < 0 else { return }
    strands[place].floor = floor
    let gone = strands[place].runs.prefix { compareBytes($0.last, floor) < 0 }
    countAsDead(gone)
    strands[place].runs.removeFirst(gone.count)
  }

  private mutating func place(of id: [UInt8]) -> Int {
    let place = lowerBound(id)
    if place == strands.count || strands[place].id != id { strands.insert(Strand(id: id), at: place) }
    return place
  }

  /// The first strand whose id is not below `id`.
  func lowerBound(_ id: [UInt8]) -> Int {
    strands.countBefore { compareBytes($0.id, id) < 0 }
  }

  /// A copy with the same blocks takes the place of the file with its number.
  mutating func replace(_ file: AppendedFile) {
    files = files.map { $0.number == file.number ? file : $0 }
    for place in strands.indices {
      for run in strands[place].runs.indices where strands[place].runs[run].file.number == file.number {
        strands[place].runs[run].file = file
      }
    }
  }

  /// Takes out the files of which no row is left.
  ///
  /// - Parameter keepsNewest: that one may still be written.
  mutating func takeDead(keepsNewest: Bool = true) -> [AppendedFile] {
    let written = keepsNewest ? files.last?.number : nil
    let dead = files.filter { $0.number != written && usage(of: $0).live == 0 }
    for file in dead { total.dead -= usages.removeValue(forKey: file.number)?.dead ?? 0 }
    files.removeAll { file in dead.contains { $0 === file } }
    let oldest = files.first?.number ?? .max
    strands.removeAll { $0.runs.isEmpty && $0.newestFile < oldest }
    return dead
  }

  /// What a start has to know besides the blocks.
  var floors: [AppendedManifest.Floor] {
    strands.compactMap { $0.floor.isEmpty ? nil : AppendedManifest.Floor(strand: $0.id, floor: $0.floor) }
  }
}
