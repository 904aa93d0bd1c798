internal import Bytes
internal import Environment

/// The sorted files that a database lists, and those that it no longer lists. Used by the storage thread, and by the loop only
/// while opening.
final class SortedFileSet {
  let place: SortedPlace
  let limits: SortedFileLimits
  /// As of the last commit, oldest first.
  private(set) var files: [SortedFile] = []
  private var nextNumber: UInt64 = 1
  /// A crash may bring back a commit that lists these. They go after the next checkpoint. Closing a large file takes time, so
  /// they stay open until then and the loop is not the last to hold them.
  private var unlisted: [(number: UInt64, file: SortedFile?)] = []
  /// Files of commits that failed. Such a commit may be on the disk all the same, until another takes its place.
  private var doubtful: [UInt64] = []

  init(_ place: SortedPlace, _ limits: SortedFileLimits) {
    self.place = place
    self.limits = limits
  }

  var bytes: Int { files.reduce(0) { $0 + $1.listing.bytes } }

  var weight: Int { files.reduce(0) { $0 + limits.weight(bytes: $1.listing.bytes, tombstones: $1.listing.tombstones) } }

  /// Opens the files of a stored list; nil: there is none.
  func recover(_ list: [UInt8]?) throws(StoreError) {
    for listing: SortedFile.Listing in try list.map(decode) ?? [] {
      guard let file = try place.openFile(listing.number) else { throw place.damaged(listing.number, "it is missing") }
      files.append(try SortedFile(listing, file, place))
    }
    let firstUnknown: UInt64 = nextNumber
    for number: UInt64 in try place.list() where !files.contains(where: { $0.listing.number == number }) {
      // No commit has listed a file with such a number.
      if number >= firstUnknown { try place.remove(number) } else { unlisted.append((number, nil)) }
      nextNumber = max(nextNumber, number + 1)
    }
  }

  func begin(rows: Int) throws(StoreError) -> SortedFileWriter {
    defer { nextNumber += 1 }
    do throws(StoreError) {
      return try SortedFileWriter(number: nextNumber, rows: rows, blockBytes: limits.blockBytes, place)
    } catch {
      try? place.remove(nextNumber)
      throw error
    }
  }

  /// Gives up a file that no commit has tried to list. If it cannot be removed, the next start does that.
  func abandon(_ writer: SortedFileWriter) { try? place.remove(writer.listing.number) }

  /// The commit that was to list the file has failed. Without space it was not written.
  func abandon(_ file: SortedFile, after error: StoreError) {
    if error.kind == .noSpace { try? place.remove(file.listing.number) } else { doubtful.append(file.listing.number) }
  }

  /// A commit has listed these files.
  func committed(_ next: [SortedFile]) {
    unlisted += files.filter { old in !next.contains { $0 === old } }.map { ($0.listing.number, $0) }
    unlisted += doubtful.map { ($0, nil) }
    doubtful = []
    files = next
  }

  /// The last commit is durable.
  func removeUnlisted() throws(StoreError) {
    while let last = unlisted.last {
      try place.remove(last.number)
      unlisted.removeLast()
    }
  }

  /// ```
  /// next number (varint) | files (array), all varints: number, directory's offset and bytes, rows, tombstones
  /// ```
  func encode(_ files: [SortedFile]) -> [UInt8] {
    var writer: ByteWriter = ByteWriter()
    writer.varint(nextNumber)
    writer.array(files.map(\.listing)) { (writer: inout ByteWriter, listing: SortedFile.Listing) in
      writer.varint(listing.number)
      writer.varint(listing.directoryOffset)
      for count: Int in [listing.directoryBytes, listing.rows, listing.tombstones] { writer.count(count) }
    }
    return writer.bytes
  }

  private func decode(_ list: [UInt8]) throws(StoreError) -> [SortedFile.Listing] {
    var reader: ByteReader = ByteReader(list)
    do throws(MalformedBytes) {
      nextNumber = try reader.varint()
      let listings: [SortedFile.Listing] = try reader.array { (input: inout ByteReader) throws(MalformedBytes) in
        SortedFile.Listing(
          number: try input.varint(), directoryOffset: try input.varint(),
          directoryBytes: Int(clamping: try input.varint()), rows: Int(clamping: try input.varint()),
          tombstones: Int(clamping: try input.varint()))
      }
      try reader.finish()
      return listings
    } catch {
      throw StoreError(.damaged(page: nil), "the list of sorted files is damaged")
    }
  }
}
