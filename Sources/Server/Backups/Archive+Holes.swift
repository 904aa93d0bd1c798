package import Archive
package import DataAPI
package import Messages

extension Archive {
  /// The moment for a client's time. It must not silently lack writes, so a time in a hole between two cuts is refused.
  ///
  /// - Parameter refusal: makes the error from a text that names the nearest times.
  package func servedMoment(of id: ArchiveID, atMs: UInt64, refusal: (String) -> APIError) throws -> ArchivedMoment {
    let moment: ArchivedMoment = try moment(of: id, atMs: atMs)
    guard moment.isInHole else { return moment }
    let next: UInt64? = try nextCutMs(of: id, afterMs: atMs)
    throw refusal(
      "The archive has no consistent state at \(RequestTime.text(atMs)), for example because a node failed then. Use "
        + "\(RequestTime.text(moment.reachedMs)), which lacks later writes"
        + (next.map { ", or \(RequestTime.text($0))." } ?? "."))
  }
}
