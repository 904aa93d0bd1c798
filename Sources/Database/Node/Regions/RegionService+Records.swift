import Catalog
import Environment
import Messages
import Raft
import Replicas

/// The leader of the metadata group makes the shared records of all regions equal.
extension RegionService {
  /// How long records may take to show in a catalog before they are sent again.
  private static let recordsPatience: Span = .milliseconds(200)

  /// Sends each region the records that it lacks, and takes those that this region lacks.
  func shareRecords(now: Instant) {
    guard let metadata = node.replica(.metadata), metadata.isServing, let own = metadata.catalog?.catalog else {
      return
    }
    for other in others.indices where now >= others[other].recordsDueAt {
      guard let theirs = others[other].catalog else { continue }
      let versions: (own: UInt64, theirs: UInt64) = (own.sharedRecords.version, theirs.sharedRecords.version)
      guard versions != others[other].equalRecords else { continue }
      let (sent, taken): (Operation?, Operation?) = (news(of: own, for: theirs), news(of: theirs, for: own))
      guard sent != nil || taken != nil else {
        others[other].equalRecords = versions
        continue
      }
      others[other].recordsDueAt = now + Self.recordsPatience
      others[other].isWanted = true
      if let sent { _ = ask(sent, of: .metadata, in: other, now: now) }
      if let taken {
        let request: Request = Request(id: RequestNumbers.unheard, shard: .metadata, operation: taken)
        node.submit(request, to: .local(request.id), now: now)
      }
    }
  }

  private func news(of source: Catalog, for target: Catalog) -> Operation? {
    let records: [CatalogRecord] = source.sharedRecords.news(for: target.sharedRecords, bytesMax: batchBytesMax)
    return records.isEmpty ? nil : .catalogCommand(CatalogCommand.putRecords(RecordChange(.shared, records)).encode())
  }
}
