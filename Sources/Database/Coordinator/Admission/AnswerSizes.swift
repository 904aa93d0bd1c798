import Bytes
import Items
import Messages

/// How many bytes the next read, update or transaction of each table will move, as the last ones let expect.
struct AnswerSizes {
  enum Kind: UInt64 {
    case item, page, streamPage, update, transaction
  }

  /// Tables come and go, so the averages start again beyond this number.
  private static let averagesMax = 16 << 10
  /// An answer moves its average by this part of the difference.
  private static let inertia = 8

  private var averages = NumberMap<Int>()

  /// Nil before the first answer.
  func average(_ kind: Kind, of table: TableID) -> Int? { averages[Self.key(kind, table)] }

  mutating func note(bytes: Int, _ kind: Kind, of table: TableID) {
    if averages.count >= Self.averagesMax { averages = NumberMap() }
    let key = Self.key(kind, table)
    averages[key] = averages[key].map { $0 + (bytes - $0) / Self.inertia } ?? bytes
  }

  private static func key(_ kind: Kind, _ table: TableID) -> UInt64 { UInt64(table.rawValue) << 8 | kind.rawValue }
}

extension Answer {
  /// The bytes of items that were moved for it; nil if it does not tell.
  var itemBytes: Int? {
    switch self {
    case .item(let item): item?.bytes.count ?? 0
    // The node has read all of it.
    case .itemPart(_, let wholeBytes): Int(wholeBytes)
    case .page(let page): page.items.reduce(0) { $0 + $1.bytes.count }
    case .stream(let page): page.records.reduce(0) { $0 + ($1.old?.bytes.count ?? 0) + ($1.new?.bytes.count ?? 0) }
    // The leader sends the whole new item to its followers.
    case .written(let written): Int(written.newBytes)
    case .conditionFailed(_, let oldBytes): Int(oldBytes)
    default: nil
    }
  }
}

extension TransactionOutcome {
  var itemBytes: Int {
    switch self {
    case .committed(let answers): answers.reduce(0) { $0 + Int($1.newBytes) }
    case .read(let items): items.reduce(0) { $0 + ($1?.bytes.count ?? 0) }
    case .repeated, .cancelled, .inProgress, .tokenMismatch: 0
    }
  }
}
