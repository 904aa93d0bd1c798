internal import Bytes
internal import Environment
package import KeyRings
internal import ObjectStores
package import Settings

/// The users' rings that an unencrypted archive holds under the generated master key. No rotation can wrap them anew.
package enum ArchivedUserRings {
  package enum Need {
    /// The running cluster replaces its record.
    case newestRecord
    /// An earlier cluster has left its record. A restore to its time reads it.
    case earlierRecord(pattern: String)
  }

  /// The newest record that only an earlier one of these keys opens. Blocks.
  package static func need(ofEarlier master: MasterKeys, in archive: ArchiveSettings) throws -> Need? {
    let store = openArchive(archive)
    var laterMs: Int?
    while let record = try RegionRecord.newest(in: store, foundedBy: laterMs.map { $0 - 1 }) {
      if let laterMs, record.foundedMs >= laterMs { return nil }
      if case .sealed(let ring, _)? = record.keys, opens(ring, master), !opens(ring, master.first) {
        let pattern = "cluster/state/*-\(UInt64(clamping: record.foundedMs).digits(16))-*"
        return laterMs == nil ? .newestRecord : .earlierRecord(pattern: pattern)
      }
      guard record.foundedMs > 0 else { return nil }
      laterMs = record.foundedMs
    }
    return nil
  }

  private static func opens(_ ring: [UInt8], _ master: MasterKeys) -> Bool {
    (try? KeyRing(wrapped: ring, named: "the users' ring", master: master)) != nil
  }
}
