internal import ArgumentParser
internal import Environment
internal import Load

/// How much is asked, and for how long.
struct LoadPace: ParsableArguments {
  @Option(help: ArgumentHelp("Initial connections. Each runs one operation at a time.", valueName: "number"))
  var clients = 16
  @Option(
    help: ArgumentHelp(
      "Maximum connections of an open loop, which opens more when all are busy. Default: "
        + "\(LoadLimits.openLoopClientsMax), or --clients if that is more.", valueName: "number"))
  var clientsMax: Int?
  @Option(help: ArgumentHelp("Threads that the clients are spread over.", valueName: "number")) var threads = 1
  @Option(
    help: ArgumentHelp(
      "Operations started per second (open loop). 'natural' uses the workload's own rate.",
      valueName: "number"))
  var rate: String?
  @Option(
    help: ArgumentHelp(
      "Stages of an open loop, in order: 'ramp 100..1000 10s', 'step 500 5s', 'spike 3000 1s', 'hold 30s'.",
      valueName: "stage"))
  var stage: [String] = []
  @Flag(help: "Search for the highest rate at which every --assert holds. It begins at --rate, or at 100.")
  var findRate = false
  @Option(help: ArgumentHelp("The highest rate that --find-rate may try.", valueName: "number")) var rateMax: Double?
  @Option(
    help: ArgumentHelp(
      "Measured time, such as 500ms, 30s, 5m. Default: 30s, or 5s for each trial of --find-rate.", valueName: "time"))
  var duration: String?
  @Option(help: ArgumentHelp("Stop after this many operations.", valueName: "number")) var operations: Int?
  @Option(
    help: ArgumentHelp("Time to run before measuring starts. Default: none, or 1s with --find-rate.", valueName: "time")
  )
  var warmUp: String?
  @Option(help: ArgumentHelp("Timeout of each attempt of a request.", valueName: "time")) var timeout = "10s"
  @Option(
    help: ArgumentHelp(
      "Deadline from an operation's scheduled start. A later response counts as an error for --assert.",
      valueName: "time"))
  var answerWithin = "1s"
  @Option(
    help: ArgumentHelp("Retries after a transient error, as in the AWS SDKs.", valueName: "number"))
  var retries = 2

  func validate() throws {
    if findRate, !stage.isEmpty || operations != nil {
      throw ValidationError("--find-rate chooses the rates; it cannot be used with --stage or --operations.")
    }
    if let rateMax, !findRate || !(1...LoadLimits.rateMax).contains(rateMax) {
      throw ValidationError("--rate-max needs --find-rate, and a rate from 1 to \(Int(LoadLimits.rateMax)).")
    }
  }

  func settings(naturalRate: Double?) throws -> LoadSettings {
    var settings = try paced(naturalRate)
    settings.clients = clients
    settings.clientsMax = clientsMax ?? max(clients, LoadLimits.openLoopClientsMax)
    settings.threads = threads
    settings.operations = operations
    settings.warmUp = try span(warmUp ?? (findRate ? "1s" : "0s"), "--warm-up")
    settings.timeout = try span(timeout, "--timeout")
    settings.answerWithin = try span(answerWithin, "--answer-within")
    settings.retries = retries
    return settings
  }

  private func paced(_ naturalRate: Double?) throws -> LoadSettings {
    let duration = try duration.map { try span($0, "--duration") }
    if findRate {
      return LoadSettings(pace: .open([.steady(try rateNumber(naturalRate) ?? 100, duration ?? .seconds(5))]))
    }
    if !stage.isEmpty {
      guard rate == nil, duration == nil else {
        throw ValidationError("--stage says both how fast and how long; --rate and --duration cannot be used with it.")
      }
      return LoadSettings(pace: .open(try Stage.parse(stage)))
    }
    guard let rate = try rateNumber(naturalRate) else {
      return LoadSettings(pace: .closed, duration: duration ?? (operations == nil ? .seconds(30) : nil))
    }
    return LoadSettings(pace: .open([.steady(rate, duration ?? defaultDuration(rate))]))
  }

  /// Long enough for the operations that are asked for.
  private func defaultDuration(_ rate: Double) -> Span {
    guard let operations, operations > 0 else { return .seconds(30) }
    return .seconds(UInt64((Double(operations) / rate).rounded(.up)) + 1)
  }

  private func rateNumber(_ naturalRate: Double?) throws -> Double? {
    guard let rate else { return nil }
    if rate == "natural" {
      guard let naturalRate else { throw ValidationError("The workload has no natural rate; give --rate a number.") }
      return naturalRate
    }
    guard let number = Double(rate), number >= 0.001, number <= LoadLimits.rateMax else {
      throw ValidationError("--rate is a number of operations a second, or 'natural', and not '\(rate)'.")
    }
    return number
  }

  private func span(_ text: String, _ option: String) throws -> Span {
    guard let span = Span(text: text) else {
      throw ValidationError("\(option) is a time of at most a day such as 250ms, 30s or 5m, and not '\(text)'.")
    }
    return span
  }
}
