internal import Environment
internal import History
internal import Settings

/// A workload of few keys whose history a checker can judge.
public struct RegisterSettings: Sendable, Equatable {
  public var table = "registers"
  public var keys = 6
  /// Whether reads are strong; a history of others is not linearizable.
  public var consistentRead = true
  /// The share of the reads that any replica may answer. They may see older values, so no history has them.
  public var eventualReads = 0.0

  public init() {}

  static let settingKeys: [SettingKey] = [
    WorkloadKind.tableKey(default: "registers"),
    SettingKey("keys", .integer(unit: "keys", 1...10_000), default: "6", "The registers."),
    SettingKey(
      "consistentRead", .flag, default: "true",
      "Whether reads are strongly consistent. If not, the checker may find stale reads."),
    SettingKey(
      "eventualReads", .decimal(unit: "", 0...1), default: "0",
      "The share of the reads that any replica may answer; the history leaves them out."),
  ]

  init(_ section: SettingsSection) throws(SettingsError) {
    self.init()
    table = try section.tableName()
    keys = try section.integer("keys")
    consistentRead = try section.flag("consistentRead")
    eventualReads = try section.decimal("eventualReads")
  }
}

/// Puts, conditional puts, additions, deletions and strong reads. Each value that is put is put once, and far from every
/// other one, so that additions do not lead from one to another; a conditional put expects nothing, or what this
/// source has put there itself.
public struct RegisterSource: OperationSource {
  static let kinds = ["put", "put-if", "add", "delete", "get"]

  private let table: String
  private let names: [String]
  private let consistentRead: Bool
  /// Of a thousand reads.
  private let eventualReads: UInt64
  private let place: SourcePlace
  private var random: SeededRandom
  private var puts: Int64 = 0
  /// What this source put last without a condition, by key.
  private var last: [HistoryValue?]

  init(_ settings: RegisterSettings, at place: SourcePlace) {
    table = settings.table
    names = (0..<settings.keys).map(Self.key)
    consistentRead = settings.consistentRead
    eventualReads = UInt64(settings.eventualReads * 1_000)
    last = Array(repeating: nil, count: settings.keys)
    self.place = place
    random = place.random()
  }

  static func key(_ number: Int) -> String { "k\(number)" }

  public var kinds: [String] { Self.kinds }

  public mutating func next() -> LoadOperation {
    let key = Int(random.below(UInt64(names.count)))
    let (kind, operation) = operation(on: key)
    if case .get = operation, eventualReads > 0, random.below(1_000) < eventualReads {
      var call = RegisterRequests.call(operation, table: table, key: names[key], consistentRead: false)
      call.history = nil
      return LoadOperation(kind: kind, call)
    }
    let call = RegisterRequests.call(operation, table: table, key: names[key], consistentRead: consistentRead)
    return LoadOperation(kind: kind, call)
  }

  private mutating func operation(on key: Int) -> (kind: Int, HistoryOperation) {
    switch random.below(10) {
    case 0, 1:
      let value = unique()
      last[key] = value
      return (0, .put(value))
    case 2: return (1, .putIf(expected: nil, unique()))
    case 3: return (1, .putIf(expected: last[key], unique()))
    case 4, 5: return (2, .add(1))
    case 6: return (3, .delete)
    default: return (4, .get)
    }
  }

  private mutating func unique() -> HistoryValue {
    defer { puts += 1 }
    return .number((puts * Int64(place.threads) + Int64(place.thread) + 1) << 24)
  }
}
