internal import Environment
internal import Settings

/// A step that strikes one instance of the user's command. It has the words of the cluster's faults, and another target.
/// ``InstanceSteps`` carries it out.
struct InstanceFault: DrillFault {
  enum Target: Equatable {
    case number(Int)
    /// The instance that holds a lease at that time.
    case holder
    /// One that holds none.
    case waiter

    /// Nil for a target in the cluster.
    init?(_ name: String) {
      switch name {
      case "holder": self = .holder
      case "waiter": self = .waiter
      default:
        guard let number = Int(name.trimmingPrefix("instance-")) else { return nil }
        self = .number(number)
      }
    }
  }

  enum Effect: Equatable {
    case pause, kill, stop, restart
    case cut(rejects: Bool)
    case clock(offsetMs: Int)
  }

  static let name = "instance"
  static let untilKey = SettingKey(
    "until", .choice(["duration", "takeover"]), default: "duration",
    "takeover: a fault of the target 'holder' ends when another instance has taken its lease, within 'duration'.")
  /// Signatures prove the shift, and they have whole seconds.
  private static let offsetMsMin = 5_000

  var effect: Effect
  var target: Target
  var endsAtTakeover = false
  /// The one that was struck.
  var instance: Int?

  var text: String {
    let whom =
      switch target {
      case .number(let number): "instance \(number)"
      case .holder: instance.map { "instance \($0) (the holder)" } ?? "the holder"
      case .waiter: instance.map { "instance \($0) (a waiter)" } ?? "a waiter"
      }
    return switch effect {
    case .pause: "pause \(whom)"
    case .kill: "kill \(whom)"
    case .stop: "stop \(whom)"
    case .restart: "restart \(whom)"
    case .cut: "cut off \(whom)"
    case .clock(let offsetMs): "set the clock of \(whom) off by \(offsetMs) ms"
    }
  }

  var shiftsClock: Bool { if case .clock = effect { true } else { false } }
  var endsProcesses: Bool { [.kill, .stop, .restart].contains(effect) }

  /// Whether the step proves nothing unless another instance takes the lease.
  var needsTakeover: Bool {
    switch effect {
    case .pause, .cut, .kill: target == .holder
    case .stop, .restart, .clock: endsAtTakeover
    }
  }

  static func read(_ step: SettingsSection) throws(SettingsError) -> Self {
    fatalError("A fault of an instance is made from a fault of the cluster.")
  }

  func apply(to cluster: DrilledCluster) async throws { throw DrillError("'\(text)' needs a command with instances") }
}

extension InstanceFault {
  /// Nil if the step names no instance.
  init?(replacing fault: any DrillFault, in step: SettingsSection) throws(SettingsError) {
    let names = fault.targets.flatMap { if case .names(let names) = $0.1 { names } else { [String]() } }
    endsAtTakeover = try step.choice("until") == "takeover"
    let target = names.compactMap(Target.init).first
    guard !endsAtTakeover || target == .holder else { throw step.refusal(of: "until", "needs the target 'holder'") }
    guard let target else { return nil }
    let isAlone = names.count == 1 && fault.targets.count { $0.1 != .others } == 1
    guard isAlone else {
      throw step.refusal(of: "fault", "strikes one instance and nothing else; write a step for each target")
    }
    self.target = target
    effect = try Self.effect(of: fault, in: step)
    guard effect != .restart || !step.has("duration") && !endsAtTakeover else {
      throw step.refusal(of: "fault", "is over at once; use 'stop' with a 'duration' to keep the instance down")
    }
    guard step.has("duration") || endsProcesses && !endsAtTakeover else {
      throw step.refusal(of: "fault", "needs a 'duration' here, such as 10s")
    }
  }

  private static func effect(of fault: any DrillFault, in step: SettingsSection) throws(SettingsError) -> Effect {
    switch fault {
    case is PauseProcess: return .pause
    case is KillProcess: return .kill
    case is StopProcess: return .stop
    case is RestartProcess: return .restart
    case let partition as Partition: return .cut(rejects: partition.rejects)
    case let isolate as Isolate where isolate.to == ["others"]: return .cut(rejects: false)
    case let clock as ShiftClock:
      guard abs(clock.offsetMs) >= offsetMsMin else {
        throw step.refusal(of: "offset", "must be 5s or more for an instance, or the drill cannot see the shift")
      }
      return .clock(offsetMs: clock.offsetMs)
    default:
      throw step.refusal(
        of: "fault", "cannot strike an instance; these can: pause, kill, stop, restart, partition, isolate and clock")
    }
  }
}

extension Drill {
  var instanceFaults: [InstanceFault] { timeline.compactMap { $0.fault as? InstanceFault } }

  /// Throws if the steps and options do not fit the number of instances.
  func checkInstances() throws {
    let count = application.instances
    guard count > 1 else {
      guard instanceFaults.isEmpty, application.leaseTable == nil, application.stallMsMax == nil else {
        throw SettingsError(
          file: source, "is about several instances of the command; run it with --instances 2 or more")
      }
      return
    }
    guard application.port == 0 else {
      throw DrillError(
        "--port fits only one instance, because each needs an endpoint of its own; let them use AWS_ENDPOINT_URL")
    }
    for step in timeline {
      if step.fault is KillApplication {
        let advice = "with several instances, use 'fault: kill' with a target such as instance-1 or holder"
        throw SettingsError(file: source, line: step.line, advice)
      }
      if case .number(let number)? = (step.fault as? InstanceFault)?.target, !(1...count).contains(number) {
        throw SettingsError(file: source, line: step.line, "names instance \(number), but there are 1 to \(count)")
      }
    }
  }
}
