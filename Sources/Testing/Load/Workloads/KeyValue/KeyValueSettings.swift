internal import Items
internal import SampleData
internal import Settings

/// A workload of keys and values. The defaults are those of YCSB's core workloads (brianfrankcooper/YCSB,
/// `core/…/CoreWorkload.java`).
public struct KeyValueSettings: Sendable, Equatable {
  public var table = "usertable"
  /// Numbered from 0; ``KeyName`` makes the keys.
  public var records = 1_000
  /// Attributes of an item beside its key: `field0`, `field1`, …
  public var fields = 10
  public var fieldBytes = 100
  public var distribution = KeyDistribution.zipfian
  /// The share of each operation, by the place in ``KeyValueAction/allCases``; together 1.
  public var mix: [Double]
  /// Lengths of scans are uniform from 1 to here.
  public var scanLengthMax = 100
  public var consistentRead = false
  /// Whether the records are there before the operations begin.
  public var preload = true
  /// What items are instead of `fields` texts; `fields` is then what an update can choose from.
  package var items: ShapedItems?

  public init(_ mix: [KeyValueAction: Double] = [.read: 1]) {
    self.mix = KeyValueAction.allCases.map { mix[$0] ?? 0 }
  }

  public subscript(share action: KeyValueAction) -> Double { mix[action.rawValue] }

  /// The operations that occur.
  public var actions: [KeyValueAction] { KeyValueAction.allCases.filter { self[share: $0] > 0 } }

  var kinds: [String] { actions.map(\.name) }

  /// A limit of the API; the key and the names of attributes count too.
  fileprivate static let itemBytesMax = 400_000

  static let settingKeys: [SettingKey] = [
    WorkloadKind.tableKey(default: "usertable"),
    SettingKey("records", .integer(unit: "records", 1...1_000_000_000), default: "1000", "Initial number of records."),
    SettingKey("fields", .integer(unit: "fields", 1...1_000), default: "10", "Attributes of an item beside its key."),
    SettingKey("fieldBytes", .integer(unit: "bytes", 1...400_000), default: "100", "Size of each field's text."),
    SettingKey(
      "distribution", .choice(KeyDistribution.allCases.map(\.rawValue)), default: "zipfian",
      "How keys are chosen: all equally often, mostly a few hot ones, or mostly the newest."),
    SettingKey(
      "mix", .any("a group of shares (\(KeyValueAction.allCases.map(\.setting).joined(separator: ", ")))"),
      "The share of each operation. Shares must add up to 1."),
    SettingKey(
      "scanLengthMax", .integer(unit: "items", 1...10_000), default: "100", "Scan lengths are uniform from 1 to this."),
    SettingKey("consistentRead", .flag, default: "false", "Whether reads see every write acknowledged before them."),
    SettingKey(
      "attributes", .sections("attributes (name, type, …)"), default: "none",
      "Items of your own shape, in place of 'fields' and 'fieldBytes'. Dates follow the clock."),
    SettingKey(
      "key", .texts("one or two names of attributes"), default: "[]",
      "With 'attributes': the table's partition key and, if it has one, its sort key."),
    SettingKey("preload", .flag, default: "true", "Whether the records are written before the operations begin."),
  ]

  private static let mixKeys = KeyValueAction.allCases.map {
    SettingKey($0.setting, .decimal(unit: "", 0...1), default: "0", "Its share.")
  }

  init(_ section: SettingsSection, nowMs: UInt64) throws(SettingsError) {
    self.init()
    table = try section.tableName()
    records = try section.integer("records")
    fields = try section.integer("fields")
    fieldBytes = try section.integer("fieldBytes")
    distribution = try section.choice("distribution", as: KeyDistribution.self)
    scanLengthMax = try section.integer("scanLengthMax")
    consistentRead = try section.flag("consistentRead")
    preload = try section.flag("preload")
    mix = []
    if let shares = try section.section("mix", keys: Self.mixKeys) {
      for key in Self.mixKeys { mix.append(try shares.decimal(key.name)) }
    }
    let sum = mix.reduce(0, +)
    guard abs(sum - 1) < 1e-9 else { throw section.refusal(of: "mix", "must add up to 1, but adds up to \(sum)") }
    if section.has("attributes") {
      let items = try ShapedItems(section, records: records, nowMs: nowMs)
      fields = items.groups.count
      guard fields > 0 || self[share: .update] + self[share: .readModifyWrite] == 0 else {
        throw section.refusal(of: "mix", "updates items, and all of their attributes are part of their keys")
      }
      self.items = items
      return
    }
    guard !section.has("key") else { throw section.refusal(of: "key", "goes with 'attributes' only") }
    guard fields * (fieldBytes + 8) < Self.itemBytesMax else {
      throw section.refusal(of: "fieldBytes", "makes items larger than the \(Self.itemBytesMax) bytes of the API")
    }
  }
}

/// Which keys are asked for often.
public enum KeyDistribution: String, CaseIterable, Sendable {
  /// All alike.
  case uniform
  /// Few often and most rarely, the frequent ones scattered over all.
  case zipfian
  /// The newest often.
  case latest
}

/// What is done to a key.
public enum KeyValueAction: Int, CaseIterable, Sendable {
  case read
  /// One field is replaced.
  case update
  /// An item with a new key.
  case insert
  /// The item, and some that follow it.
  case scan
  /// A read, then an update of the same item.
  case readModifyWrite
  /// The whole item is replaced.
  case put

  /// In reports.
  public var name: String {
    switch self {
    case .read: "read"
    case .update: "update"
    case .insert: "insert"
    case .scan: "scan"
    case .readModifyWrite: "read-modify-write"
    case .put: "put"
    }
  }

  /// In workload files.
  package var setting: String { self == .readModifyWrite ? "readModifyWrite" : name }
}

extension ShapedItems {
  /// So many records are looked at before a load begins.
  private static let comparedMax = 2_000
  private static let measuredMax = 20

  fileprivate init(_ section: SettingsSection, records: Int, nowMs: UInt64) throws(SettingsError) {
    for name in ["fields", "fieldBytes"] where section.has(name) {
      throw section.refusal(of: name, "cannot be used with 'attributes', which say what an item has")
    }
    self.init(shape: try ItemShape(section), key: [], nowMs: nowMs)
    for name in try section.texts("key") {
      guard let type = shape.keyType(of: name) else {
        throw section.refusal(
          of: "key", "names '\(name)', which is not an attribute of type S, N or B that every item has")
      }
      key.append(Key(name: name, type: type))
    }
    guard (1...2).contains(key.count), Set(key.map(\.name)).count == key.count else {
      throw section.refusal(of: "key", "takes one or two of the attributes, the partition key first")
    }
    if let number = firstRepeat(seed: 1, among: min(records, Self.comparedMax)) {
      throw section.refusal(
        of: "key", "is not different for each record: record \(number) repeats an earlier key; use {number} in it")
    }
    let maker = maker(seed: 1)
    let bytes = (0..<Self.measuredMax).map { maker.item($0).sizeBytes }.max() ?? 0
    guard bytes <= KeyValueSettings.itemBytesMax else {
      throw section.refusal(of: "attributes", "make items of \(bytes) bytes; the API takes 400 KB")
    }
  }
}
