internal import Items
internal import SampleData

/// The requests that fill a workload's tables: `BatchWriteItem` calls, made one at a time.
public struct RowBatches: Sequence, IteratorProtocol, Sendable {
  /// A limit of the API.
  static let rowsMax = 25

  private var rows: Rows
  /// Rows in the requests so far.
  package private(set) var rowCount = 0

  init(_ content: Workload.Content, seed: UInt64, thread: Int, threads: Int) {
    rows = Rows(content, seed: seed, thread: thread, threads: threads)
  }

  public mutating func next() -> WireCall? {
    if case .groups(let groups) = rows { rows = .groups(groups.atNextRow) }
    var body = Array(#"{"RequestItems":{"\#(rows.table)":["#.utf8)
    var count = 0
    while count < Self.rowsMax {
      let end = body.count
      if count > 0 { body.append(UInt8(ascii: ",")) }
      guard rows.append(to: &body) else {
        body.removeSubrange(end...)
        break
      }
      count += 1
    }
    guard count > 0 else { return nil }
    rowCount += count
    body.append("]}}")
    return WireCall("BatchWriteItem", body: body)
  }
}

/// One row after the other, as the requests within a batch.
private enum Rows: Sendable {
  case keyValue(KeyValueRequests, seed: UInt64, numbers: StridePosition)
  case registers(RegisterSettings, numbers: StridePosition)
  case risDay(RISDaySettings, seed: UInt64, numbers: StridePosition, items: [AttributeMap])
  case accounts(table: String, numbers: StridePosition)
  case groups(GroupRows)
  case empty(table: String)

  init(_ content: Workload.Content, seed: UInt64, thread: Int, threads: Int) {
    func numbers(_ count: Int) -> StridePosition { StridePosition(next: thread, step: threads, end: count) }
    switch content {
    case .keyValue(let settings):
      self = .keyValue(
        KeyValueRequests(settings, seed: seed), seed: seed, numbers: numbers(settings.preload ? settings.records : 0))
    case .registers(let settings): self = .registers(settings, numbers: numbers(settings.keys))
    case .risDay(let settings): self = .risDay(settings, seed: seed, numbers: numbers(settings.patients), items: [])
    case .transfer(let settings): self = .accounts(table: settings.table, numbers: numbers(settings.accounts))
    case .transactPut(let settings): self = .empty(table: settings.table)
    case .requests(let workload):
      self = .groups(GroupRows(workload: workload, seed: seed, numbers: workload.groups.map { numbers($0.count) }))
    }
  }

  var table: String {
    switch self {
    case .keyValue(let requests, _, _): requests.settings.table
    case .registers(let settings, _): settings.table
    case .risDay(let settings, _, _, _): settings.table
    case .accounts(let table, _), .empty(let table): table
    case .groups(let groups): groups.table
    }
  }

  /// False where no row is left.
  mutating func append(to body: inout [UInt8]) -> Bool {
    switch self {
    case .keyValue(let requests, let seed, var numbers):
      guard let number = numbers.take() else { return false }
      requests.appendRow(number, seed: seed, to: &body)
      self = .keyValue(requests, seed: seed, numbers: numbers)
    case .registers(let settings, var numbers):
      guard let number = numbers.take() else { return false }
      body.append(plain: #"{"DeleteRequest":{"Key":{"id":{"S":"\#(RegisterSource.key(number))"}}}}"#)
      self = .registers(settings, numbers: numbers)
    case .risDay(let settings, let seed, var numbers, var items):
      if items.isEmpty {
        guard let number = numbers.take() else { return false }
        items = settings.sampleData(seed: seed).items(ofPatient: number + 1).reversed()
      }
      RISRequests.appendPutRequest(items.removeLast(), to: &body)
      self = .risDay(settings, seed: seed, numbers: numbers, items: items)
    case .accounts(let table, var numbers):
      guard let number: Int = numbers.take() else { return false }
      body.append(plain: Account.row(number))
      self = .accounts(table: table, numbers: numbers)
    case .groups(var groups):
      guard groups.append(to: &body) else { return false }
      self = .groups(groups)
    case .empty: return false
    }
    return true
  }
}

/// The items of a ``RequestWorkload``. A batch ends with its group, since the next one may be of another table.
private struct GroupRows {
  let workload: RequestWorkload
  let seed: UInt64
  var numbers: [StridePosition]
  var group: Int?

  var table: String { group.map { workload.groups[$0].table } ?? "" }

  var atNextRow: GroupRows {
    GroupRows(workload: workload, seed: seed, numbers: numbers, group: numbers.firstIndex { $0.next < $0.end })
  }

  mutating func append(to body: inout [UInt8]) -> Bool {
    guard let group, let number = numbers[group].take() else { return false }
    body.append(#"{"PutRequest":{"Item":"#)
    body += workload.item(number, of: group, seed: seed)
    body.append("}}")
    return true
  }
}

/// A place in the numbers from 0 that one thread takes.
private struct StridePosition: Sendable {
  var next: Int
  let step: Int
  let end: Int

  mutating func take() -> Int? {
    guard next < end else { return nil }
    defer { next += step }
    return next
  }
}
