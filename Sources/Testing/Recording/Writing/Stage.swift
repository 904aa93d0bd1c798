internal import Expressions
internal import Items

/// The tables, values and prepared items of a workload. No pattern changes the cost of another pattern's items.
final class Stage {
  /// Prepared items that patterns with the same hot key may share.
  struct Population {
    let tag: Int
    let hottest: Int?
    let digits: Int
    var users: [(pattern: Pattern, access: Access)]
    var size: Int
    /// Its place in ``Stage/items``, if it has any.
    var place: Int?
  }

  /// Items of one kind that some patterns create, and others delete in the same order.
  struct Queue {
    let tag: Int
    let model: Access
  }

  let disguise: Disguise
  var tables: [TableDesign] = []
  var items: [JSONValue] = []
  var populations: [Population] = []
  var queues: [Queue] = []
  var warnings: [String] = []
  private(set) var values: [JSONValue] = []
  private var tags: [String: Int] = [:]

  init(_ disguise: Disguise) { self.disguise = disguise }

  func newTag(in table: TableDesign) -> Int {
    defer { tags[table.name, default: 0] += 1 }
    return tags[table.name] ?? 0
  }

  /// The name of a value with all numbers below `count`.
  func uniform(_ stem: String, count: Int) -> String {
    let value = JSONValue.members(["name": .text("\(stem)\(count)"), "range": .text("0..\(count - 1)")])
    if !values.contains(value) { values.append(value) }
    return "\(stem)\(count)"
  }

  /// How many partitions a pattern gets, if each has so many items and bytes.
  func partitions(_ share: KeyCounts.Share, items: Int, bytes: Int, atLeast least: Int, for pattern: Pattern) -> Int {
    let most = max(min(RecordLimits.preparedItemsMax / max(items, 1), RecordLimits.preparedBytesMax / max(bytes, 1)), 1)
    if share.uses.count > max(most, least) {
      warnings.append("\(pattern.name) uses \(most) partition keys instead of \(share.uses.count), to prepare less.")
    }
    return max(min(share.uses.count, most), least)
  }

  /// The name of a new value that draws ranks as often as the recording used its keys.
  func skewed(_ share: KeyCounts.Share, count: Int) -> String {
    var uses = share.uses.prefix(count) + Array(repeating: 1, count: max(count - share.uses.count, 0))
    for (place, more) in share.uses.dropFirst(count).enumerated() {
      uses[count - 1 - place % ((count + 1) / 2)] += more
    }
    var (ranges, weights): ([JSONValue], [JSONValue]) = ([], [])
    while let first = uses.first {
      // Counts that differ by chance alone share a band.
      let reach = max(Double(first) * 0.3, 2 * Double(first).squareRoot())
      let band = uses.prefix { Double(abs(first - $0)) <= reach }
      ranges.append(.text("\(band.startIndex)..\(band.endIndex - 1)"))
      weights.append(.integer(band.reduce(0, +)))
      uses = uses[band.endIndex...]
    }
    let name = "key\(values.count { $0["name"]?.text?.hasPrefix("key") == true } + 1)"
    values.append(
      JSONValue(fields: [
        "name": .text(name), "range": ranges.count > 1 ? .array(ranges) : ranges[0],
        "weights": ranges.count > 1 ? .array(weights) : nil,
      ]))
    return name
  }

  func group(_ item: JSONValue, in table: TableDesign, for name: String?, count: Int) -> JSONValue {
    JSONValue(fields: [
      "table": .text(table.name), "for": name.map { .array([.text($0)]) }, "count": count > 1 ? .integer(count) : nil,
      "item": item,
    ])
  }
}
