internal import CallAnalysis
internal import OS

/// What a drill around a command has seen, besides the calls.
struct ApplicationEvidence: Sendable {
  /// The first start of the command. All times count from it.
  var origin: ContinuousClock.Instant
  /// When the command ended, or the drill began to end it.
  var seconds: Double = 0
  var runs: [CommandRun] = []
  var traffic: [CommandRun] = []
  /// The tries of each probe.
  var probes: [[CommandRun]] = []
  var faults: [FaultEvidence] = []
  /// Nil unless several instances ran.
  var leases: LeaseHistory?
  /// Nil if there is no timeline, or it did not run to its end.
  var timelineEndSeconds: Double?
  /// What happened to processes without a step that did it.
  var surprises: [String] = []
  /// Why the timeline did not run to its end.
  var obstacle: String?
  var convergence: Convergence?
  var afterwards: CommandEnd?
  var afterwardsOutput = ""
  var topology: String?
  var isInterrupted: Bool = false
  var machine = MachineNoise()
}
