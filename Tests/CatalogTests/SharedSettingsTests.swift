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
    #expect((try? CatalogCommand(command.encode())) == command)
    #expect((try? Catalog(catalogs[place].encode())) == catalogs[place])
    _ = catalogs[place].apply(.activate(table(place).id, version: table(place).settingsVersion))
  }

  private mutating func change(in place: Int, atMs: UInt64, _ body: (inout TableDefinition) -> Void) {
    var definition: TableDefinition = table(place).definition
    body(&definition)
    apply(.alterTable(TableAlteration(of: table(place), to: definition, atMs: atMs)), in: place)
  }

  private mutating func tell(from sender: Int, to receiver: Int) {
    let there: String = Self.names[receiver]
    let times = catalogs[sender][timesOf: table(sender).id]
    guard let command = table(sender).sharing(with: there, times: times) else { return }
    // The first may only remove an index of the same name.
    apply(command, in: receiver)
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
      #expect(table(place).definition.tableClass == .standardInfrequentAccess)
    }
  }

  @Test mutating func aLaterChangeWinsWithAClockThatIsBehind() {
    change(in: 0, atMs: 500) { $0.timeToLive = nil }
    settle(order: [0, 1, 2])
    change(in: 1, atMs: 20) { $0.timeToLive = Self.expiry }
    settle(order: [0, 1, 2])
    #expect((0..<3).allSatisfy { table($0).definition.timeToLive == Self.expiry })
  }

  @Test mutating func anOldEntryWithoutTimesIsStillFollowed() throws {
    change(in: 0, atMs: 20) { $0.timeToLive = nil }
    settle(order: [0, 1, 2])
    change(in: 1, atMs: 30) { $0.timeToLive = Self.expiry }
    var told = try #require(table(1).definition(in: Self.names[0]))
    told.details.timeToLiveChangedAtMs = nil
    apply(.adoptShared(told, version: try #require(table(1).shared), uniqueID: table(1).uniqueID, times: nil), in: 0)
    #expect(table(0).definition.timeToLive == Self.expiry)
  }

  private mutating func addIndex(_ name: String, on attribute: KeyAttribute? = nil, in place: Int, atMs: UInt64) {
    let key = attribute ?? KeyAttribute(name: Array(name.utf8), type: .string)
    change(in: place, atMs: atMs) {
      $0.indexes.append(
        IndexDefinition(name: name, kind: .global, key: IndexKeySchema(partition: key), projection: .all))
      if !$0.attributes.contains(key) { $0.attributes.append(key) }
    }
  }

  private func indexNames(_ place: Int) -> [String] { table(place).indexes.map(\.name).sorted() }

  @Test(arguments: [[0, 1, 2], [1, 2, 0], [2, 1, 0]]) mutating func unrelatedChangesAllStay(order: [Int]) {
    let units = Throughput(readUnits: 3, writeUnits: 4)
    addIndex("one", in: 0, atMs: 20)
    change(in: 1, atMs: 30) { ($0.billingMode, $0.throughput) = (.provisioned, units) }
    addIndex("two", in: 2, atMs: 40)
    settle(order: order)
    for place in order {
      let definition = table(place).definition
      #expect(indexNames(place) == ["one", "two"] && definition.attributes.count == 3)
      #expect(definition.billingMode == .provisioned && definition.indexes.allSatisfy { $0.throughput == units })
    }
  }

  @Test(arguments: ["one", "two"], [[0, 1, 2], [2, 1, 0]])
  mutating func ofTwoIndexesThatContradictOneStays(name: String, order: [Int]) {
    let number = KeyAttribute(name: Array("one".utf8), type: .number)
    addIndex("one", in: 0, atMs: 20)
    addIndex(name, on: number, in: 1, atMs: 30)
    settle(order: order)
    for place in order { #expect(indexNames(place) == [name] && table(place).definition.attributes.last == number) }
  }

  /// The model keeps the last change of each index.
  @Test(arguments: 1...40) mutating func eachIndexFollowsItsLastChange(seed: UInt64) {
    var random = SeededRandom(seed: seed)
    var expected: Set<String> = []
    for atMs: UInt64 in 20..<50 {
      let (place, name) = (Int(random.below(3)), "index\(random.below(4))")
      if random.below(2) == 0 {
        tell(from: place, to: (place + 1 + Int(random.below(2))) % 3)
      } else if indexNames(place).contains(name) {
        change(in: place, atMs: atMs) { $0.indexes.removeAll { $0.name == name } }
        expected.remove(name)
      } else {
        addIndex(name, in: place, atMs: atMs)
        expected.insert(name)
      }
    }
    settle(order: [0, 1, 2])
    for place in 0..<3 { #expect(indexNames(place) == expected.sorted()) }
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
