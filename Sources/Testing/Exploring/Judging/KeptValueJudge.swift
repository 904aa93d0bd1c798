internal import CallAnalysis
internal import OS

/// Finds a missing update of a value that differs between runs, such as a time or a hash. Pure.
///
/// Nothing tells what such a value should be. But every run without failures has replaced it, and this run has not.
struct KeptValueJudge {
  let baseline: Baseline
  let run: RunRecord

  /// A time that is less far from the clock only says when the item was written.
  private static let stampSecondsMax = 1.0

  var flaw: Flaw? {
    guard run.processes.last?.end.isSuccess == true, !run.failures.hasTwoCopies else { return nil }
    let usual = baseline.references.map { replaced(in: $0.firstProcess) }
    let always = usual.dropFirst().reduce(usual[0]) { $0.intersection($1) }
    // A write can leave a time as it was, if both fall into one second. So the write itself must be missing.
    let kept = always.subtracting(replaced(in: run)).filter { baseline.lacksWrite(of: $0.family, in: run) }
    let data = kept.filter { abs(baseline.mask.times[$0] ?? .infinity) > Self.stampSecondsMax }
    guard let place = (data.isEmpty ? kept : data).min(by: { $0.attribute < $1.attribute }) else { return nil }
    let excuse = data.isEmpty ? " That is right if the time is only a note." : ""
    let detail = "The command exited with 0, but '\(place.attribute)' has kept its old value.\(excuse)"
    let item = run.attempts.flatMap(\.items).first { baseline.mask.family(of: $0) == place.family }
    return Flaw(run.hasSucceeded ? .writeGivenUp : .halfDone, isProven: !data.isEmpty, detail, on: item)
  }

  /// The places that end with another value than they began with.
  private func replaced(in run: RunRecord) -> Set<Measure> {
    let mask = baseline.mask
    let places = Dictionary(grouping: run.changes, by: \.item).flatMap { item, changes -> [Measure] in
      guard let old = changes[0].old, let new = changes.last?.new else { return [] }
      return Set(mask.values(in: old, of: item)).subtracting(mask.values(in: new, of: item)).map(\.place)
    }
    return Set(places).subtracting(mask.versions).filter { place in
      !baseline.locks.contains { $0.isTakenAgain && $0.contains(place) }
    }
  }
}
