import Catalog
import Environment
import Items
import Messages
import Testing

/// Regions change a table's shared settings at once, and tell each other in any order.
struct SharedSettingsTests {
  private static let names: [String] = ["ap", "eu", "us"]
  private static let unique: [UInt8] = [UInt8](repeating: 7, count: 16)
  private static let expiry: [UInt8] = Array("ttl".utf8)

  private var catalogs: [Catalog] = []

  init() {
    let key: KeyAttribute = KeyAttribute(name: Array("id".utf8), type: .string)
    for (place, name) in Self.names.enumerated() {
      var definition: TableDefinition = TableDefinition(
        name: "t", key: KeySchema(partition: key), attributes: [key], stream: .newImage)
      definition.timeToLive = Self.expiry
      definition.replicas = ReplicaRegions(own: name, others: Self.names.filter { $0 != name })
      catalogs.append(Catalog())
      _ = catalogs[place].apply(.useRelease(Catalog.newestRelease))
      apply(.createTable(definition, createdAtMs: 9, uniqueID: Self.unique), in: place)
    }
  }

  private func table(_ place: Int) -> Table { catalogs[place].tables[0] }

  private mutating func apply(_ command: CatalogCommand, in place: Int) {
    _ = catalogs[place].apply(command)
    _ = catalogs[place].apply(.activate(table(place).id, version: table(place).settingsVersion))
  }

  private mutating func change(in place: Int, atMs: UInt64, _ body: (inout TableDefinition) -> Void) {
    var definition: TableDefinition = table(place).definition
    body(&definition)
    apply(.alterTable(TableAlteration(of: table(place), to: definition, atMs: atMs)), in: place)
  }

  private mutating func tell(from sender: Int, to receiver: Int, isEarlierRelease: Bool = false) {
    let there: String = Self.names[receiver]
    guard let command: CatalogCommand = table(sender).sharing(with: there, isDated: !isEarlierRelease) else { return }
    apply(command, in: receiver)
  }

  private mutating func settle(order: [Int]) {
    for _ in 0..<6 {
      for sender in order {
        guard table(sender).isSharing, let version: ItemVersion = table(sender).shared else { continue }
        for receiver in order where receiver != sender { tell(from: sender, to: receiver) }
        apply(.completeShare(version, of: table(sender).id), in: sender)
      }
    }
    #expect(order.allSatisfy { !table($0).isSharing && table($0).shared == table(0).shared })
  }

  @Test(arguments: [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]], [UInt64(20), 40])
  mutating func timeToLiveStaysOffBesideAnotherChange(order: [Int], atMs: UInt64) {
    change(in: 2, atMs: atMs) { $0.timeToLive = nil }
    change(in: 1, atMs: 30) { $0.tableClass = .standardInfrequentAccess }
    settle(order: order)
    for place in order {
      #expect(table(place).definition.timeToLive == nil)
      #expect(table(place).definition.tableClass == (atMs < 30 ? .standardInfrequentAccess : .standard))
    }
  }

  @Test mutating func aLaterChangeWinsWithAClockThatIsBehind() {
    change(in: 0, atMs: 500) { $0.timeToLive = nil }
    settle(order: [0, 1, 2])
    change(in: 1, atMs: 20) { $0.timeToLive = Self.expiry }
    settle(order: [0, 1, 2])
    #expect((0..<3).allSatisfy { table($0).definition.timeToLive == Self.expiry })
  }

  @Test mutating func aRegionOfAnEarlierReleaseIsStillFollowed() {
    change(in: 0, atMs: 20) { $0.timeToLive = nil }
    settle(order: [0, 1, 2])
    change(in: 1, atMs: 30) { $0.timeToLive = Self.expiry }
    tell(from: 1, to: 0, isEarlierRelease: true)
    #expect(table(0).definition.timeToLive == Self.expiry)
  }

  /// The model keeps the last change of the time to live.
  @Test(arguments: 1...40) mutating func regionsAgreeAfterAnyHistory(seed: UInt64) {
    var random: SeededRandom = SeededRandom(seed: seed)
    var expected: [UInt8]? = Self.expiry
    for atMs: UInt64 in 20..<50 {
      let place: Int = Int(random.below(3))
      switch Int(random.below(4)) {
      case 0:
        expected = table(place).definition.timeToLive == nil ? Self.expiry : nil
        change(in: place, atMs: atMs) { [expected] in $0.timeToLive = expected }
      case 1:
        change(in: place, atMs: atMs) {
          $0.tableClass = $0.tableClass == .standard ? .standardInfrequentAccess : .standard
        }
      default: tell(from: place, to: (place + 1 + Int(random.below(2))) % 3)
      }
    }
    settle(order: [0, 1, 2])
    #expect((0..<3).allSatisfy { table($0).definition.timeToLive == expected })
    #expect((0..<3).allSatisfy { table($0).definition.tableClass == table(0).definition.tableClass })
  }
}
