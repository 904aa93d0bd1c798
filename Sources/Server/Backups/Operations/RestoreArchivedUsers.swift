internal import Archive
internal import Catalog
internal import Coordinator
internal import DataAPI
internal import Items
internal import TableAPI

/// Adds the users, roles and keys of the archive to the catalog. It changes no record that the catalog has.
enum RestoreArchivedUsers {
  private static let batchBytes = 256 << 10

  static func run(_ backups: BackupService, _ exchange: Exchange) throws(APIError) {
    let archive = try RegionRecovery.admit(backups, exchange)
    exchange.offLoop {
      try ArchivedUsers(in: archive)
    } then: { users in
      exchange.refreshed { error in
        if let error { return exchange.fail(error) }
        let known = exchange.service.target.catalog.sharedRecords
        let new = users.records.filter { known[$0.name] == nil && backups.policiesOfRecord?($0) != nil }
        put(new[...], answer: answer(users, beside: known, backups), exchange)
      }
    }
  }

  private static func answer(_ users: ArchivedUsers, beside known: RecordSet, _ backups: BackupService) -> [UInt8] {
    let principals = users.records.filter { !$0.bytes.isEmpty && !$0.name.hasPrefix("key/") }
    return JSONWriter.answer { writer in
      writer.flag("Authenticates", backups.policiesOfRecord != nil)
      writer.structures("Principals", principals) { record, writer in
        let policies = backups.policiesOfRecord?(record)
        writer.member("Name", record.name)
        writer.member("Status", known[record.name] != nil ? "EXISTS" : policies == nil ? "SEALED" : "RESTORED")
        writer.flag("NamesStream", policies?.contains(where: namesStream) == true)
      }
      writer.structures("Damaged", users.damagedObjects) { $1.member("Id", $0) }
    }
  }

  /// A stream's label begins with its year.
  private static func namesStream(_ policy: String) -> Bool {
    let parts = policy.split { $0 == "/" || $0 == "\\" }
    return zip(parts, parts.dropFirst()).contains { $0 == "stream" && $1.first?.isNumber == true }
  }

  private static func put(_ rest: ArraySlice<CatalogRecord>, answer: [UInt8], _ exchange: Exchange) {
    guard !rest.isEmpty else { return exchange.succeed(answer) }
    var bytes = 0
    let batch = rest.prefix { record in
      defer { bytes += record.size }
      return bytes < batchBytes
    }
    exchange.service.target.submit(.putRecords(RecordChange(.shared, Array(batch)))) { outcome in
      switch outcome {
      case .catalog(.done): put(rest.dropFirst(batch.count), answer: answer, exchange)
      case .failed(let failure): exchange.fail(APIError(failure))
      default: exchange.fail(.validation("The list of users is full."))
      }
    }
  }
}
