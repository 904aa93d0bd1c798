internal import ArgumentParser
internal import Drills
internal import OS

struct RandomDrillOptions: ParsableArguments {
  private static let defaultMinutes: Double = 2

  @Option(name: .customLong("random"), help: "Combine faults at random, save them as a drill's file, and run it.")
  var seed: UInt64?
  @Option(help: ArgumentHelp("How long a random drill lasts: 0.5 to 60. (default: 2)", valueName: "number"))
  var minutes: Double?
  @Option(help: ArgumentHelp("Where a random drill is saved. (default: random-SEED.yaml)", valueName: "file"))
  var save: String?

  /// Nil without `--random`.
  var path: String? { seed.map { save ?? "random-\($0).yaml" } }

  func validate() throws {
    guard seed != nil || (minutes == nil && save == nil) else {
      throw ValidationError("--minutes and --save need --random SEED.")
    }
    guard RandomDrill.minutes.contains(minutes ?? Self.defaultMinutes) else {
      throw ValidationError("--minutes takes 0.5 to 60.")
    }
    guard save.map({ $0.hasSuffix(".yaml") || $0.hasSuffix(".yml") }) ?? true else {
      throw ValidationError("--save takes a file whose name ends in .yaml.")
    }
  }

  /// Saves the drill before it runs: it is needed most if the run goes wrong. Nil without `--random`.
  func savedDrill(isForCommand: Bool) throws -> Drill? {
    guard let seed, let path else { return nil }
    let text: String = RandomDrill.text(seed: seed, minutes: minutes ?? Self.defaultMinutes, isForCommand: isForCommand)
    if save == nil, let existing: [UInt8] = try Files.read(path), existing != Array(text.utf8) {
      throw ValidationError("\(path) holds another drill. Name the file to write with --save.")
    }
    try OutputFile(path).write(Array(text.utf8))
    Terminal.note(
      "saved; run it again with: gantry drill \(ShellWord.quoted(path))\(isForCommand ? " -- COMMAND" : "")")
    return try Drill.parse(text, source: path)
  }
}
