internal import Bytes
internal import Items

/// What a comparison of a table with PostgreSQL came to.
public struct VerificationReport: Sendable {
  public var table: String
  /// In the table.
  public var items = 0
  /// The first of them; no values of items but their keys.
  public private(set) var differences: [MirrorVerification.Difference] = []
  public private(set) var differenceCount = 0
  /// The differences that are items which PostgreSQL or the mapping refuses.
  private(set) var refused = 0
  /// Items that changed at every look.
  public var moving = 0
  /// Rows that wait for their parents.
  public var waiting = 0
  /// Items whose row is another item's.
  public var rivals = 0

  public var isEqual: Bool { differenceCount == 0 }

  init(table: String) { self.table = table }

  mutating func add(_ found: [MirrorVerification.Difference]) {
    differenceCount += found.count
    refused += found.count(where: \.isRefusal)
    differences += found.prefix(max(0, MirrorVerification.differencesMax - differences.count))
  }

  public var text: String {
    var lines = differences.map { "\($0.table): \($0.key) \($0.what)".printable }
    let found: String =
      isEqual ? "no difference" : differenceCount == 1 ? "1 difference" : "\(differenceCount) differences"
    if differenceCount > differences.count { lines.append("and \(differenceCount - differences.count) more") }
    var counts: [String] = [
      items == 1 ? "1 item" : "\(items) items", found,
      waiting == 1 ? "1 row waits for its parent" : "\(waiting) rows wait for their parents",
      rivals == 1 ? "1 item maps to the row of another item" : "\(rivals) items map to rows of other items",
    ]
    if moving > 0 { counts.append("\(moving) \(moving == 1 ? "item" : "items") changed too often to compare") }
    lines.append("\(table): \(counts.joined(separator: ", "))")
    if !isEqual {
      lines.append(
        "to repair differences, run: gantry sink reload --table \(table) --postgres URL; items that PostgreSQL "
          + "or the mapping refuses have to be corrected first")
    }
    return lines.joined(separator: "\n")
  }

  public var json: String {
    let list = differences.map {
      JSONValue.members(["table": .text($0.table), "key": .text($0.key), "difference": .text($0.what)])
    }
    return JSONValue.members([
      "table": .text(table), "equal": .bool(isEqual), "items": .integer(items),
      "differenceCount": .integer(differenceCount), "moving": .integer(moving), "waiting": .integer(waiting),
      "rivals": .integer(rivals), "differences": .array(list),
    ]).compact
  }
}
