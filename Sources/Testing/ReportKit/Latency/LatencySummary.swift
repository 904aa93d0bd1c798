/// A distribution of times in milliseconds.
public struct LatencySummary: Sendable, Equatable, Decodable {
  public var count = 0
  public var meanMs = 0.0
  public var p50Ms = 0.0
  public var p90Ms = 0.0
  public var p95Ms = 0.0
  public var p99Ms = 0.0
  public var p999Ms = 0.0
  public var maxMs = 0.0
  /// The curve: from 0 to 1, rising.
  public var percentiles: [Percentile] = []
}

public struct Percentile: Sendable, Equatable, Decodable {
  /// Of 1: 0.999.
  public var quantile: Double
  public var valueMs: Double

  package init(quantile: Double, valueMs: Double) {
    self.quantile = quantile
    self.valueMs = valueMs
  }
}
