internal import Catalog
internal import Coordinator
internal import DataAPI
internal import Items
internal import Messages
internal import TableAPI

/// `Gantry_1.AwaitArchive`: whether `gantry cluster restore` would bring back every write from before the first request.
///
/// `LatestRestorableDateTime` cannot tell that, because a restore takes the last moment that all tables share. `Status` is
/// `ARCHIVED`, `WAITING`, or `UNUSED` for a table without backups. After `WAITING`, the caller sends the answer's `AskedAtMs`.
enum AwaitArchive {
  static func run(_ body: UnsafeBufferPointer<UInt8>, _ backups: BackupService, _ exchange: Exchange) throws(APIError) {
    let name = try NamedTableRequest.parse(body)
    let askedAtMs = try askedAtMs(in: body)
    exchange.declare([RequestedAccess("DescribeContinuousBackups", table: name)])
    exchange.known(name, missing: .missingForBackups(name)) { table in
      // A table that has an archive still needs it if this coordinator has lost the setting.
      let hasPlace = backups.hasArchive || table.archive != nil
      guard table.definition.pointInTimeRecovery != nil, hasPlace else { return exchange.succeed(answer("UNUSED")) }
      exchange.service.target.submit(.procedure(AwaitCheckpoint(table: table.id, askedAtMs: askedAtMs))) { outcome in
        switch outcome {
        case .checkpoint(let found): exchange.succeed(answer(found.isWaiting ? "WAITING" : "ARCHIVED", found.askedAtMs))
        case .failed(let failure): exchange.fail(APIError(failure))
        default: fatalError("A question to the archiver ended with the outcome of another call.")
        }
      }
    }
  }

  private static func askedAtMs(in body: UnsafeBufferPointer<UInt8>) throws(APIError) -> UInt64? {
    var timeMs: UInt64?
    try JSONReader.eachMember(of: body) { (member, reader) throws(ItemError) in
      switch member {
      case "AskedAtMs": timeMs = UInt64(exactly: try reader.readDouble())
      default: try reader.skipValue()
      }
    }
    return timeMs
  }

  private static func answer(_ status: String, _ askedAtMs: UInt64? = nil) -> [UInt8] {
    JSONWriter.answer { writer in
      writer.member("Status", status)
      writer.whole("AskedAtMs", askedAtMs)
    }
  }
}
