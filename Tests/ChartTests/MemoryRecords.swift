import Client
import Items
import Synchronization
import Testing

@testable import Records

/// The department's table in memory. Its pages are short, so that every reader has to follow them.
final class MemoryRecords: RecordStore {
  typealias Attributes = [String: AttributeValue]

  enum Fault {
    case refusal
    /// The writes are made, and their sender does not learn it.
    case lostAnswer
  }

  private static let pageItemsMax = 7

  let items = Mutex<[RecordKey: Attributes]>([:])
  /// What the next commits meet.
  let faults = Mutex<[Fault]>([])

  func get(_ key: RecordKey) -> AttributeMap? { items.withLock { $0[key] }.map { Self.item(key, $0) } }

  func get(some keys: Set<RecordKey>) -> [RecordKey: AttributeMap?] {
    Dictionary(uniqueKeysWithValues: keys.map { ($0, get($0)) })
  }

  func page(of partition: String?, after start: RecordKey?, limit: Int, filter: RecordFilter?)
    -> (items: [AttributeMap], next: RecordKey?)
  {
    let rest = items.withLock { $0 }.filter { key, _ in
      key.partition == partition ?? key.partition && start.map { Self.precedes($0, key) } != false
    }
    let page = rest.sorted { Self.precedes($0.key, $1.key) }.prefix(min(limit, Self.pageItemsMax))
    let passed = page.filter { filter?.passes($0.value) != false }
    return (passed.map { Self.item($0.key, $0.value) }, page.count < rest.count ? page.last?.key : nil)
  }

  func commit(_ writes: [GuardedWrite]) throws {
    #expect(Set(writes.map(\.key)).count == writes.count && writes.count <= 100, "DynamoDB would refuse this.")
    let fault = faults.withLock { $0.popLast() }
    let timeout = CallError.transport(TransportFailure(.timeout, "no answer"))
    if fault == .refusal { throw timeout }
    try items.withLock { items in
      let codes = writes.map { write in
        let item = items[write.key]?.merging(write.key.attributes) { $1 } ?? [:]
        return write.conditions.allSatisfy { $0.holds(in: item) } ? "None" : "ConditionalCheckFailed"
      }
      guard codes.allSatisfy({ $0 == "None" }) else {
        throw CallError.service(ServiceFailure(code: "TransactionCanceledException", cancellationCodes: codes))
      }
      for write in writes { items[write.key] = write.change.applied(to: items[write.key]) }
    }
    if fault == .lostAnswer { throw timeout }
  }

  private static func item(_ key: RecordKey, _ attributes: Attributes) -> AttributeMap {
    AttributeMap(record: attributes.merging(key.attributes) { $1 })
  }

  private static func precedes(_ left: RecordKey, _ right: RecordKey) -> Bool {
    (left.partition, left.sort) < (right.partition, right.sort)
  }
}

extension RecordFilter {
  fileprivate func passes(_ item: MemoryRecords.Attributes) -> Bool {
    switch self {
    case .has(let path): path.dropFirst().reduce(item[path[0]]) { $0?.recordMembers[$1] } != nil
    case .lacks(let name): item[name] == nil
    case .both(let left, let right): left.passes(item) && right.passes(item)
    case .either(let left, let right): left.passes(item) || right.passes(item)
    }
  }
}

extension GuardedWrite.Condition {
  fileprivate func holds(in item: MemoryRecords.Attributes) -> Bool {
    switch self {
    case .has(let name): item[name] != nil
    case .lacks(let name): item[name] == nil
    case .equals(let name, let value): item[name] == value
    }
  }
}

extension GuardedWrite.Change {
  fileprivate func applied(to item: MemoryRecords.Attributes?) -> MemoryRecords.Attributes? {
    switch self {
    case .none: item
    case .delete: nil
    case .put(let attributes): attributes
    case .update(let set, let removed): (item ?? [:]).merging(set) { $1 }.filter { !removed.contains($0.key) }
    }
  }
}
