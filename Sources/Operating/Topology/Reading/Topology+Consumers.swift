package import Triggers

/// What gets the changes of tables, and cannot load them anew.
extension Topology {
  /// They belong to the first region.
  package var triggers: [(name: String, service: TriggerService)] {
    services.compactMap { process in (process.service as? TriggerService).map { (process.name, $0) } }
  }

  package var regionsWithKinesis: [String] { regions.filter { kinesis(of: $0) != nil }.map(\.name) }
}
