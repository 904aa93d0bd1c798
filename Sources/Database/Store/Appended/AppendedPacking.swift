/// Neighbouring files whose live rows are to be copied into one new file. Otherwise one row of a slow strand would keep a
/// whole file.
///
/// The new file takes the number after its last input. So the rows of a strand still ascend with the files' numbers, and a
/// start needs to know nothing of packing.
struct AppendedPacking {
  /// The live blocks that one strand has in the inputs.
  struct Strand {
    let floor: [UInt8]
    let runs: [AppendedRun]
  }

  /// The numbers of the files.
  let inputs: ClosedRange<UInt64>
  let strands: [Strand]

  var output: UInt64 { inputs.upperBound + 1 }
}

/// What a packing wrote.
struct PackedFile {
  let inputs: ClosedRange<UInt64>
  let file: AppendedFile
  var end: UInt64 = 0
  /// The blocks of each strand. None is empty.
  var strands: [[AppendedRun]] = []
}

extension AppendedIndex.Usage {
  /// Files may keep one dead byte for this many live ones. It is also the most that a packing copies to free a byte.
  static let liveBytesPerDeadByte = 4

  /// Packing is cheap if it frees so many bytes for each one that it copies.
  private static let deadBytesOfCheapPacking = 16

  var isNearlyDead: Bool { live * Self.deadBytesOfCheapPacking <= dead }

  var isWorthPacking: Bool { live <= Self.liveBytesPerDeadByte * dead }

  fileprivate var liveShare: Double { Double(live) / Double(live + dead) }
}

/// Which files to pack. `taken` has the numbers of dropped files that are not removed yet.
extension AppendedIndex {
  /// A file with at most this part of a full file's bytes alive is packed along with the file behind it. That keeps the
  /// files few, and does not copy large ones again and again.
  private static let smallFileDivisor = 4

  /// Whether the files before the newest keep too many dead bytes.
  var isWasteful: Bool { total.dead > keys.fileBytes && keepTooMuch(olderUsages) }

  /// Whether they would still do so after a flush.
  var needsPacking: Bool { keepTooMuch(olderUsages.filter { $0.live > 0 }) }

  private var olderUsages: [Usage] { files.dropLast().map(usage(of:)) }

  /// One file's worth is free, so that a single strand, whose files die one after the other, is hardly ever copied.
  /// Files that are costly to pack may keep more.
  private func keepTooMuch(_ usages: [Usage]) -> Bool {
    let dead: Int = usages.reduce(0) { $0 + $1.dead }
    let cheap: Int = usages.filter(\.isNearlyDead).reduce(0) { $0 + $1.dead }
    return cheap > keys.fileBytes || dead > total.live / Usage.liveBytesPerDeadByte + Int(keys.fileBytes)
  }

  /// Whether a flush would drop a file.
  var hasDeadFile: Bool { files.dropLast().contains { usage(of: $0).live == 0 } }

  /// Packs the newest file that is nearly dead, because that takes the others before it along. If there is none, it packs
  /// the file that frees the most for each copied byte. Nil if none is worth it.
  func cheapestPacking(taken: [UInt64]) -> AppendedPacking? {
    let worthy: [Int] = files.indices.dropLast().filter { usage(of: files[$0]).isWorthPacking && canPack($0, taken) }
    let last: Int? =
      worthy.last { usage(of: files[$0]).isNearlyDead }
      ?? worthy.min { usage(of: files[$0]).liveShare < usage(of: files[$1]).liveShare }
    return last.map(packing)
  }

  /// Packs the newest file below a number that has dead blocks, whatever that costs. Nil if there is none.
  func nextPacking(below number: UInt64, taken: [UInt64]) -> AppendedPacking? {
    files.indices.last { position in
      // Earlier releases left no gaps between the numbers. Packing such a file makes one for the file before it.
      let isInTheWay = position > 0 && !hasGap(behind: position - 1)
      let isWanted = usage(of: files[position]).dead > 0 || isInTheWay
      return files[position].number < number && isWanted && canPack(position, taken)
    }.map(packing)
  }

  private func hasGap(behind position: Int) -> Bool {
    position == files.count - 1 || files[position].number + 1 < files[position + 1].number
  }

  private func canPack(_ position: Int, _ taken: [UInt64]) -> Bool {
    usage(of: files[position]).live > 0 && hasGap(behind: position) && !taken.contains(files[position].number + 1)
  }

  private func packing(endingAt last: Int) -> AppendedPacking {
    var first = last
    var sum = usage(of: files[last])
    while first > 0 {
      let neighbour = usage(of: files[first - 1])
      let isSmall = neighbour.live <= Int(keys.fileBytes) / Self.smallFileDivisor
      sum = sum + neighbour
      guard isSmall, sum.isWorthPacking, sum.live <= keys.fileBytes else { break }
      first -= 1
    }
    let inputs = files[first].number...files[last].number
    let parts = strands.map { AppendedPacking.Strand(floor: $0.floor, runs: Array($0.runs[$0.range(in: inputs)])) }
    return AppendedPacking(inputs: inputs, strands: parts.filter { !$0.runs.isEmpty })
  }
}
