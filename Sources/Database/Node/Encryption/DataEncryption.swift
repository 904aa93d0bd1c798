import Bytes
public import Environment
import Journal
import Raft
import Store

/// What the identity file says about encryption. It is written before the first encrypted byte and read before any other
/// file. So a start with a wrong key, without a key or by an earlier release is refused, and finds no damage.
public struct DataEncryption: Equatable {
  /// The raw values are shown to users.
  public enum State: String, Sendable { case unencrypted, converting, encrypted }

  private static let checkContext: [UInt8] = Array("key check".utf8)

  /// No unencrypted file is left.
  private var isComplete: Bool
  /// A seal of nothing, which only the right key opens.
  private let keyCheck: [UInt8]

  init(_ cipher: any Cipher, isComplete: Bool) {
    self.isComplete = isComplete
    keyCheck = cipher.sealed([], context: Self.checkContext)
  }

  init(from reader: inout ByteReader) throws(MalformedBytes) {
    isComplete = try reader.bool()
    keyCheck = try reader.blob()
  }

  func encode(into writer: inout ByteWriter) {
    writer.bool(isComplete)
    writer.blob(keyCheck)
  }

  /// Of a data directory, whether its node runs or not. Nil if it has no data yet.
  public static func state(of directory: String, on disk: any Disk) throws -> State? {
    guard let identity = try Identity.read(disk, directory) else { return nil }
    guard let encryption = identity.encryption else { return .unencrypted }
    return encryption.isComplete ? .encrypted : .converting
  }

  /// Checks the node's key, and converts the files that are not encrypted yet. Blocks.
  static func prepare(_ maker: ReplicaMaker, _ identity: inout Identity?, random: inout SeededRandom) throws {
    let directory: String = maker.configuration.dataDirectory
    try identity?.encryption?.check(maker.configuration.cipher, directory)
    guard let cipher = maker.configuration.cipher, identity?.encryption?.isComplete != true else { return }
    identity?.encryption = DataEncryption(cipher, isComplete: false)
    do {
      try identity?.write(maker.disk, directory)
      let journal: JournalConfiguration = maker.journal(isUsed: identity != nil)
      try JournalConversion(disk: maker.disk, directory: maker.journalDirectory, configuration: journal).run()
      let isComplete: Bool = try convertStores(maker, random: &random)
      identity?.encryption?.isComplete = isComplete
    } catch {
      throw NodeFailure(
        "The data directory \(directory) cannot be encrypted: \(error). Remove the cause and start the node again.")
    }
  }

  private func check(_ cipher: (any Cipher)?, _ directory: String) throws(NodeFailure) {
    guard let cipher else {
      throw NodeFailure("\(directory) is encrypted: name its master key in the setting 'encryption'.")
    }
    guard cipher.opened(keyCheck, context: Self.checkContext) != nil else {
      throw NodeFailure("\(directory) was encrypted with another key ring: put the node's own key ring back.")
    }
  }

  /// Returns false if a store is damaged. It may be the only copy, so it stays until its replica has a successor.
  private static func convertStores(_ maker: ReplicaMaker, random: inout SeededRandom) throws -> Bool {
    var isComplete: Bool = true
    for group: GroupID in try maker.disk.list(maker.configuration.dataDirectory).compactMap(ReplicaMaker.group) {
      let store: StoreConfiguration = maker.store(group, seed: random.next())
      do {
        try ShardStore.encrypt(disk: maker.disk, directory: maker.directory(of: group), configuration: store)
      } catch let error as StoreError where error.isDamage {
        isComplete = false
      }
    }
    return isComplete
  }
}
