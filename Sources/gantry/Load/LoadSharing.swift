internal import ArgumentParser
internal import Dates
internal import Load
internal import OS

/// `--part` and `--start-at`, with which several generators make one load.
struct LoadSharing: ParsableArguments {
  /// Enough to look at the tables and to connect.
  private static let leadMs = 5_000
  private static let waitMsMax = 86_400_000

  @Option(
    help: ArgumentHelp(
      "Be one of several generators, such as 2/3. They share --rate, --stage and --operations, and make different "
        + "operations. Only the first prepares the tables. 'gantry load merge' joins their reports.",
      valueName: "n/count"),
    transform: { text in
      guard let part = LoadPart(text) else {
        throw ValidationError("write it like 2/3, with at most \(LoadPart.countMax) parts.")
      }
      return part
    })
  var part: LoadPart?
  @Option(
    help: ArgumentHelp(
      "Begin at this time: 2027-01-05T10:00:00Z, or seconds since 1970. Leave time to prepare.", valueName: "time"))
  var startAt: String?

  var startsAtMs: Int? {
    startAt.flatMap { Timestamp($0) ?? Double($0).flatMap(Timestamp.init(seconds:)) }.map {
      Int($0.microseconds / 1_000)
    }
  }

  /// Whether another generator prepares the tables.
  var isLaterPart: Bool { part?.number ?? 1 > 1 }

  func validate() throws {
    guard startAt != nil else {
      if part?.count ?? 1 > 1 { throw ValidationError("--part needs --start-at, with the same time for all parts.") }
      return
    }
    guard let startsAtMs, (0...Self.waitMsMax).contains(startsAtMs - EpochTime.nowMs) else {
      throw ValidationError(
        "--start-at takes a time within the next 24 hours, in seconds since 1970 or written like the present one: "
          + EpochTime.text(ms: EpochTime.nowMs))
    }
  }

  /// Returns shortly before the start.
  func wait() async throws {
    guard let startsAtMs, case let waitMs = startsAtMs - Self.leadMs - EpochTime.nowMs, waitMs > 0 else { return }
    Terminal.note("waiting until \(EpochTime.text(ms: startsAtMs))")
    try await TaskTimer.sleep(for: .milliseconds(waitMs))
  }
}
