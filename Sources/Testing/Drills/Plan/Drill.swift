public import Environment
public import Load
public import Topology

/// A failover drill: a load, a timeline of faults, and what must be true of them.
public struct Drill: Sendable {
  /// The built-in name or the path that it was read from.
  public var source: String
  /// One line for people.
  public var title: String
  /// A built-in topology, or the path of a file.
  public var topology: String
  /// The cluster starts with an earlier release, and each process that starts again runs this one.
  public var isUpgrade: Bool = false
  /// The path of that release's binary.
  public var earlierRelease: String?
  /// Where the nodes of its own cluster run. Nil: on this machine.
  public var hosts: HostList?
  /// Its own cluster starts with `--like-amazon`.
  var isLikeAmazon = false
  /// By so much its limits on single waits were raised for that.
  var slowCallAllowanceMs = 0
  /// Tables of the user that the drill may write to.
  public var writableTables: [String] = []
  public var load: DrillLoad
  /// False if the file has no `load`: the drill then runs only around a command.
  var hasLoad: Bool = true
  /// Its expectations are made for its own load, and nobody has asked them of a command.
  var isBuiltIn = false
  public var application: ApplicationPlan = ApplicationPlan()
  /// What the report's cost is computed with.
  public var prices: PriceList = .builtIn
  /// By their times.
  public var timeline: [DrillStep]
  /// In the file's order.
  public var expectations: [Expectation]
  /// What its self-test takes away; nil where it has none.
  public var removedSafeguard: RemovedSafeguard?
  /// It is the self-test's own: it has to be missed.
  public var isWeakened = false
  /// Its steps do nothing: the self-test looks whether that is noticed.
  var isIdle = false
  /// For the self-test: the table of the known history has one early backup instead of point-in-time recovery.
  var keepsBackupOnly: Bool = false
  /// Its time limits are so many times those of its file.
  var timeFactor = 1.0

  /// When an answer is too late to count as one: a drill that allows a key to be silent for longer allows that.
  var answerWithin: Span {
    let silenceMs = expectations.first { $0.kind == .unavailableMsMax }?.bound ?? 0
    return load.answerWithin ?? .milliseconds(UInt64(max(silenceMs, LoadLimits.goodAnswerMs)))
  }

  /// When the last fault begins or ends, from the beginning of the load.
  var lastChange: Span { timeline.map(\.end).max() ?? .zero }
}

/// What clients ask while the faults happen.
public struct DrillLoad: Sendable {
  /// A built-in workload, or the path of a file.
  public var workload: String
  /// `key=value` that go before what the workload's file says.
  public var overrides: [String]
  /// Connections at the beginning, each for one operation at a time.
  public var clients: Int
  /// Connections while answers stay out.
  public var clientsMax: Int
  /// Operations a second that begin whatever the answers.
  public var rate: Double
  public var duration: Span
  /// Fewer operations with an answer prove nothing: the drill is invalid then.
  public var operationsMin: Int
  /// Later answers count as none; nil: see ``Drill/answerWithin``.
  public var answerWithin: Span?
  /// Clients know so many coordinators, the first ones; 0: all.
  public var endpoints: Int
  var globalTables = GlobalTables.none
  /// HL7 messages that go to the gateway meanwhile.
  var messages: Int = 0
  /// For the self-test: a repeated message gets a new control id.
  var renumbersRepeats: Bool = false
  /// For the self-test: commits by SQL wait for no standby.
  var commitsLocally = false
}

/// The kind of global table that a load uses from all regions. With `none` its clients stay in the first region.
enum GlobalTables: String, CaseIterable { case none, eventual, strong }

/// One fault, or its end.
public struct DrillStep: Sendable {
  /// Where it stands in the drill's file, from 1.
  var line: Int
  /// From the beginning of the load.
  public var at: Span
  var fault: any DrillFault
  /// The fault ends by itself after so long: what was killed starts, what was paused goes on, links heal. Nil: it stays.
  public var duration: Span?

  /// When it is over; of a fault that stays, when it begins.
  var end: Span { at + (duration ?? .zero) }
}
