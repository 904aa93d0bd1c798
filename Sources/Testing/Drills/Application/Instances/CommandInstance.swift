/// One copy of the user's command.
struct CommandInstance: Sendable {
  /// In a word of the command, the instance's number takes its place.
  static let placeholder = "{instance}"

  /// From 1.
  let number: Int
  let running: RunningCommand
  let words: [String]
  let variables: [String: String]
  /// Nil unless a step shifts clocks and libfaketime is there.
  let clock: ShiftedClock.Dial?

  static func all(of drill: Drill, on cluster: DrilledCluster, _ variables: [[String: String]]) -> [CommandInstance] {
    let shiftsClocks = drill.instanceFaults.contains(where: \.shiftsClock)
    return zip(1..., variables).map { number, variables in
      let clock = shiftsClocks ? ShiftedClock.Dial() : nil
      var own = clock?.loaded(into: variables) ?? variables
      own["GANTRY_INSTANCE"] = "\(number)"
      return CommandInstance(
        number: number, running: number == 1 ? cluster.command : RunningCommand(),
        words: drill.application.command.map { $0.replacing(placeholder, with: "\(number)") }, variables: own,
        clock: clock)
    }
  }
}
