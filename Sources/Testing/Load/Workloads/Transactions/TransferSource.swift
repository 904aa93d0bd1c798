internal import Environment
internal import Settings

package struct TransferSettings: Sendable, Equatable {
  package var table: String
  package var groups: Int
  package var groupSize: Int
  /// The share of the operations that are audits.
  package var audits: Double
  /// Nil: no client tokens.
  package var tokenTimeMs: UInt64?

  package init(table: String, groups: Int, groupSize: Int, audits: Double, tokenTimeMs: UInt64?) {
    self.table = table
    self.groups = groups
    self.groupSize = groupSize
    self.audits = audits
    self.tokenTimeMs = tokenTimeMs
  }

  package var accounts: Int { groups * groupSize }

  static let settingKeys: [SettingKey] = [
    WorkloadKind.tableKey(default: "transfer-accounts"),
    SettingKey("groups", .integer(unit: "groups", 1...1_000_000), default: "50", "Fewer groups cause more conflicts."),
    SettingKey(
      "groupSize", .integer(unit: "accounts", 2...100), default: "4",
      "Accounts in a group. A transfer stays within a group, and an audit reads a whole one."),
    SettingKey("audits", .decimal(unit: "", 0...0.99), default: "0.3", "The share of the operations that are audits."),
    WorkloadKind.tokensKey,
  ]

  init(_ section: SettingsSection, nowMs: UInt64) throws(SettingsError) {
    self.init(
      table: try section.tableName(), groups: try section.integer("groups"),
      groupSize: try section.integer("groupSize"), audits: try section.decimal("audits"),
      tokenTimeMs: try section.flag("tokens") ? nowMs : nil)
  }
}

/// Moves amounts between two accounts of a group, and audits whole groups. A group's total never changes.
///
/// An audit of all accounts would nearly always meet a lock, and prove nothing.
struct TransferSource: OperationSource {
  static let kinds: [String] = ["transfer", "audit"]
  private static let amountMax: UInt64 = 20

  private let settings: TransferSettings
  private var numbers: TransactionNumbers
  private var random: SeededRandom

  init(_ settings: TransferSettings, at place: SourcePlace) {
    self.settings = settings
    numbers = TransactionNumbers(at: place, tokenTimeMs: settings.tokenTimeMs)
    random = place.random()
  }

  var kinds: [String] { Self.kinds }

  mutating func next() -> LoadOperation {
    let first: Int = Int(random.below(UInt64(settings.groups))) * settings.groupSize
    let group: [String] = (first..<first + settings.groupSize).map(Account.key)
    return random.unit() < settings.audits ? audit(group) : transfer(in: group)
  }

  private mutating func transfer(in group: [String]) -> LoadOperation {
    var others: [String] = group
    let payer: String = others.remove(at: Int(random.below(UInt64(group.count))))
    let payee: String = others[Int(random.below(UInt64(others.count)))]
    let amount: Int64 = Int64(1 + random.below(Self.amountMax))
    let id: UInt64 = numbers.next()
    var call: WireCall = WireCall("TransactWriteItems", body: numbers.head(of: id))
    call.body.append(plain: Account.update(payer, in: settings.table, by: -amount, id: id) + ",")
    call.body.append(plain: Account.update(payee, in: settings.table, by: amount, id: id) + "]}")
    call.transaction = TransactionCall(kind: Self.kinds[0], id: id, accounts: [payer, payee])
    return LoadOperation(kind: 0, call)
  }

  private mutating func audit(_ group: [String]) -> LoadOperation {
    let gets: String = group.map { Account.get($0, in: settings.table) }.joined(separator: ",")
    var call: WireCall = WireCall("TransactGetItems", body: Array(#"{"TransactItems":[\#(gets)]}"#.utf8))
    call.transaction = TransactionCall(
      kind: Self.kinds[1], id: numbers.next(), accounts: group, total: Account.openingBalance * Int64(group.count))
    return LoadOperation(kind: 1, call)
  }
}
