internal import Items
internal import ReportKit

/// The histograms of one part of a load. Percentiles cannot be added up, but these can.
struct RunHistograms: Sendable, Equatable, Decodable {
  typealias Counts = Times.Counts

  struct Kind: Sendable, Equatable, Decodable {
    let succeeded: Counts
    let failed: Counts
    let serviceTime: Counts
  }

  /// In the order of ``RunReport/operations``.
  var kinds: [Kind] = []
  /// For each of ``RunReport/seconds``, the latencies of each kind, to two digits.
  var seconds: [[Counts]] = []

  var json: JSONValue {
    func list(_ counts: Counts) -> JSONValue { .array(counts.map { .integer($0) }) }
    let totals = kinds.map {
      JSONValue.members([
        "succeeded": list($0.succeeded), "failed": list($0.failed), "serviceTime": list($0.serviceTime),
      ])
    }
    return .members(["kinds": .array(totals), "seconds": .array(seconds.map { .array($0.map(list)) })])
  }
}
