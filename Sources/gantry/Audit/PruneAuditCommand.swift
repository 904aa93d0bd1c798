internal import ArgumentParser
internal import Audit
internal import DataAPI
internal import Dates
internal import Environment
internal import Losses
internal import System

struct PruneAuditCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "prune", abstract: "Deletes the oldest files of the trail. The rest still verifies.",
    discussion: """
      It deletes only whole files, and verifies them first. The newest file and those in --archive folders stay.
      Examples:
        gantry audit prune --before 2020-01-01 --dry-run
        gantry audit prune --keep-days 2200
      """)

  @Option(help: ArgumentHelp("Delete entries before this time, in UTC: 2020-01-01.", valueName: "time"))
  var before: AuditTime?
  @Option(help: ArgumentHelp("Delete entries that are older than this.", valueName: "days")) var keepDays: UInt16?
  @OptionGroup var trail: TrailOptions
  @OptionGroup var loss: LossOptions

  func validate() throws {
    if (before == nil) == (keepDays == nil) { throw ValidationError("Give either --before or --keep-days.") }
    if keepDays == 0 { throw ValidationError("--keep-days takes 1 or more.") }
    if let before, before.text > Self.time(daysAgo: 0) { throw ValidationError("--before lies in the future.") }
    if trail.offline { throw ValidationError("Leave out --offline: only the nodes know which files must stay.") }
  }

  func run() async throws {
    let limit = before?.text ?? Self.time(daysAgo: keepDays ?? .max)
    let reports = try await trail.read(TrailPeriod(before: limit)) { _ in }
    guard reports.allSatisfy(\.isIntact) else {
      Terminal.fail(
        "nothing was deleted: the trail is not intact, and its files are evidence; see `gantry audit verify`")
      throw ExitCode(99)
    }
    let prunings = reports.compactMap(\.pruning).filter { $0.files > 0 }
    let losses = prunings.map {
      Loss(
        .delete, "the audit trail of \($0.chain) before \(limit) (files: \($0.files), entries: \($0.entries))", .named)
    }
    try loss.approve(losses, asJSON: trail.json)
    for pruning in prunings { try pruning.run() }
    let (files, entries) = (prunings.map(\.files).reduce(0, +), prunings.map(\.entries).reduce(0, +))
    let text = files == 0 ? "No finished file ends before \(limit)." : "Deleted (files: \(files), entries: \(entries))."
    Terminal.print(trail.json ? #"{"deletedFiles":\#(files),"deletedEntries":\#(entries)}"# : text)
  }

  private static func time(daysAgo days: UInt16) -> String {
    let nowMs = RealClock().wallTimeMs
    return CalendarTime(ms: nowMs - min(nowMs, UInt64(days) * 86_400_000)).preciseISO
  }
}
