internal import Client
internal import Topology

extension StatusReader {
  /// A sink stays ready while it retries a batch for ever. Only its lag shows that the mirror stands still.
  func lags(ofSinks sinks: [DescribedProcess], _ http: HTTPClient) async -> [String: Int] {
    await metricPages(of: sinks, http).compactMapValues { (page: [UInt8]) -> Int? in
      String(decoding: page, as: UTF8.self).split(separator: "\n")
        .filter { $0.hasPrefix("gantry_sink_lag_seconds{") }
        .compactMap { $0.split(separator: " ").last.flatMap { Double($0) }.flatMap { Int(exactly: $0.rounded()) } }
        .max()
    }
  }
}
