import Delegation
import Items

extension AuditEntry {
  /// The entry of a request to a service. An object's key is recorded as an item's, with the name `Key`.
  init(_ report: AccessReport, by reporter: String?, timeMs: UInt64) {
    func keys(_ texts: [String]) -> [AttributeMap] {
      texts.map { AttributeMap([.init(name: Array("Key".utf8), value: .text($0))]) }
    }
    let request = report.request
    self.init(
      timeMs: timeMs, operation: request.operation, principal: report.principal,
      accessKey: Self.shown(accessKey: request.accessKey, of: report.principal), address: request.address,
      outcome: AuditOutcome(status: report.status, error: report.error, isRefusal: report.isRefused))
    (service, reportedBy) = (request.service, reporter)
    accesses = request.accesses.map {
      Access(action: $0.action, table: $0.bucket, keys: keys([$0.key].compactMap(\.self)), isRefused: $0.isRefused)
    }
    if let bucket = request.accesses.first?.bucket, !report.listedKeys.isEmpty {
      let items = keys(report.listedKeys).map { EncodedItem($0) }
      returned = [Returned(table: bucket, keyNames: [Array("Key".utf8)], items: items)]
    }
  }
}
