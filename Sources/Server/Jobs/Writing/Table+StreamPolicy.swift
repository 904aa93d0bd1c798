package import Catalog
import DataAPI
import Dates

/// The stream of a restored table has a new label, and its policy has to follow.
extension Table {
  private var streamLabel: String? { openStream.map { CalendarTime(ms: $0.startedAtMs).label } }

  /// The policies of the table and of its open stream.
  package var currentPolicies: [AttachedPolicy] {
    definition.details.policies.keeping(stream: streamLabel)
  }

  /// The ``currentPolicies`` of an earlier table, with this table's stream in place of the earlier one.
  package func inheriting(_ policies: [AttachedPolicy]) -> [AttachedPolicy] {
    policies.moved(toStream: streamLabel)
  }
}
