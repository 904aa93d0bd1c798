internal import ArgumentParser
internal import Audit

/// A time in UTC as entries write it, so that texts compare as times do.
struct AuditTime: ExpressibleByArgument {
  private static let earliest: String = "0000-01-01T00:00:00.000Z"
  private static let ranges: [ClosedRange<Int>] = [1970...9999, 1...12, 1...31, 0...23, 0...59, 0...59, 0...999]

  let text: String

  /// Takes a day, which a time may follow.
  init?(argument: String) {
    let given: Substring = argument.dropLast(argument.hasSuffix("Z") ? 1 : 0)
    text = String(given + Self.earliest.dropFirst(given.count))
    guard [10, 16, 19, 23].contains(given.count),
      zip(text, Self.earliest).allSatisfy({ $1.isNumber ? $0.isNumber : $0 == $1 }),
      zip(Self.ranges, text.split { !$0.isNumber }).allSatisfy({ $0.contains(Int($1) ?? -1) })
    else { return nil }
  }
}

struct AuditPeriod: ParsableArguments {
  @Option(help: ArgumentHelp("From this time on, in UTC: 2026-03-01 or 2026-03-01T14:30.", valueName: "time"))
  var since: AuditTime?
  @Option(help: ArgumentHelp("Only entries before this time, written as for --since.", valueName: "time"))
  var before: AuditTime?

  func validate() throws {
    if let since, let before, since.text >= before.text {
      throw ValidationError("The period is empty: --before must be later than --since. A day alone means 00:00.")
    }
  }

  var times: TrailPeriod { TrailPeriod(since: since?.text, before: before?.text) }
}
