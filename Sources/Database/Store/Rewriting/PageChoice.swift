/// Finds the page size that suits a database's rows. SQLite gives a row longer than a quarter of a page whole overflow
/// pages. So with pages of 8 KiB, a row of 2.1 KB takes four times its size (sqlite.org/fileformat2.html, 1.6).
struct PageChoice {
  private var candidates: [(pageBytes: Int, total: Int)]

  private static let pageBytesMax = 32 << 10
  /// What an encrypted store takes from each page.
  private static let reservedBytes = 32
  private static let recordHeadBytes = 5

  init(atLeast least: Int) {
    // A small database gains nothing from large pages.
    candidates = [least, 2 * least, 4 * least].filter { $0 <= Self.pageBytesMax }.map { ($0, 8 * $0) }
  }

  mutating func add(rowBytes: Int) {
    for place in candidates.indices {
      candidates[place].total += Self.space(for: rowBytes + Self.recordHeadBytes, candidates[place].pageBytes)
    }
  }

  /// Small pages are cheaper to read and change, so they may take a quarter more space.
  var best: Int {
    candidates.reduce(candidates[0]) { $1.total + $1.total / 4 < $0.total ? $1 : $0 }.pageBytes
  }

  private static func space(for bytes: Int, _ pageBytes: Int) -> Int {
    let usable = pageBytes - reservedBytes
    let (localMin, localMax) = ((usable - 12) * 32 / 255 - 23, (usable - 12) * 64 / 255 - 23)
    guard bytes > localMax else { return bytes }
    let (pages, rest) = (bytes - localMin).quotientAndRemainder(dividingBy: usable - 4)
    return pages * pageBytes + localMin + (localMin + rest <= localMax ? rest : pageBytes)
  }
}
