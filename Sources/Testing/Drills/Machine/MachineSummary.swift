internal import Items
internal import Load
internal import ReportKit

/// The machine in one part of a drill, for reports.
struct MachineSummary {
  private let seconds: Double
  private let othersShare: Double
  private let stalledShare: Double
  private let longestStallMs: Double
  private let throttledShare: Double

  init?(_ samples: [MachineNoise.Sample]) {
    let length = samples.map(\.seconds).reduce(0, +)
    guard length > 0 else { return nil }
    let othersSeconds: [Double] = samples.map { $0.othersShare * $0.seconds }
    let stalledMs = samples.map(\.stalledMs).reduce(0, +)
    seconds = length
    othersShare = othersSeconds.reduce(0, +) / length
    stalledShare = min(1, stalledMs / 1_000 / length)
    longestStallMs = samples.map(\.longestStallMs).max() ?? 0
    throttledShare = Double(samples.count(where: \.isThrottled)) / Double(samples.count)
  }

  var text: String {
    let text: String =
      "other programs used \(Decimals.fixed(othersShare * 100, 0)) % of the processors; stalls took "
      + "\(Decimals.fixed(stalledShare * 100, 0)) % of the time, the longest \(Decimals.fixed(longestStallMs, 0)) ms"
    guard throttledShare > 0 else { return text }
    return "\(text); the processor quota ran out in \(Decimals.fixed(throttledShare * 100, 0)) % of the seconds"
  }

  func write(as name: StaticString, to writer: inout JSONWriter) {
    writer.key(name)
    writer.beginObject()
    writer.member("seconds", seconds)
    writer.member("othersShare", othersShare)
    writer.member("stalledShare", stalledShare)
    writer.member("longestStallMs", longestStallMs)
    writer.member("throttledShare", throttledShare)
    writer.endObject()
  }
}
