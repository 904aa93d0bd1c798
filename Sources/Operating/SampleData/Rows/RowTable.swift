internal import Items

/// What rows of a file must fit: the table's keys, and the types that its indexes ask for.
public struct RowTable: Sendable {
  public var name: String
  /// The attribute of the partition key.
  public var partition: String
  /// Nil in a table without a sort key.
  public var sort: String?
  /// S, N or B for each key attribute of the table and its indexes.
  public var types: [String: String]
  /// Sort keys have a lower size limit than partition keys.
  public var indexSortKeys: [String]

  public init(name: String, partition: String, sort: String?, types: [String: String], indexSortKeys: [String] = []) {
    self.name = name
    self.partition = partition
    self.sort = sort
    self.types = types
    self.indexSortKeys = indexSortKeys
  }

  /// The table's own key attributes.
  var keys: [String] { [partition] + (sort.map { [$0] } ?? []) }

  func type(of attribute: String) -> KeyType? { types[attribute].flatMap { KeyType(name: Array($0.utf8)) } }
}

/// Why a file's rows cannot be taken. It names attributes, never their values.
public struct RowError: Error, Equatable, Sendable {
  /// Counted from 1; nil where the fault belongs to no line.
  public var line: Int?
  public var message: String

  init(line: Int? = nil, _ message: String) {
    self.line = line
    self.message = message
  }
}

/// A row as an item, with the line that it begins in.
struct Row {
  var line: Int
  var item: AttributeMap
}
