internal import ArgumentParser
internal import Drills
internal import OS

struct RandomDrillOptions: ParsableArguments {
  private static let defaultMinutes: Double = 2
  private static let defaultShrinkMinutes = 10.0

  @Option(name: .customLong("random"), help: "Combine faults at random, save them as a drill's file, and run it.")
  var seed: UInt64?
  @Option(help: ArgumentHelp("How long a random drill lasts: 0.5 to 60. (default: 2)", valueName: "number"))
  var minutes: Double?
  @Option(help: ArgumentHelp("Where a random drill is saved. (default: random-SEED.yaml)", valueName: "file"))
  var save: String?
  @Option(
    help: ArgumentHelp(
      "How long a missed random drill is run again to find the fewest steps that fail; 0: not at all. (default: 10)",
      valueName: "number"))
  var shrinkMinutes: Double?
  @Flag(help: "Shards also split during a random drill.")
  var splits = false

  var shrinkBudget: Duration { .seconds((shrinkMinutes ?? Self.defaultShrinkMinutes) * 60) }

  /// Nil without `--random`.
  var path: String? { seed.map { save ?? "random-\($0).yaml" } }

  func validate() throws {
    guard seed != nil || (minutes == nil && save == nil && shrinkMinutes == nil) else {
      throw ValidationError("--minutes, --save and --shrink-minutes need --random SEED.")
    }
    guard seed != nil || !splits else { throw ValidationError("--splits needs --random SEED.") }
    guard RandomDrill.minutes.contains(minutes ?? Self.defaultMinutes) else {
      throw ValidationError("--minutes takes 0.5 to 60.")
    }
    guard (0...1_440).contains(shrinkMinutes ?? 0) else { throw ValidationError("--shrink-minutes takes 0 to 1440.") }
    guard save.map({ $0.hasSuffix(".yaml") || $0.hasSuffix(".yml") }) ?? true else {
      throw ValidationError("--save takes a file whose name ends in .yaml.")
    }
  }

  func text(isForCommand: Bool, keeping steps: [Int]? = nil) -> String {
    guard let seed else { fatalError("A random drill has a seed.") }
    return RandomDrill.text(
      seed: seed, minutes: minutes ?? Self.defaultMinutes, isForCommand: isForCommand, splits: splits, keeping: steps)
  }

  /// This process's command line, with a file in the place of these options.
  static func replay(of path: String) -> String {
    let own = ["--random", "--minutes", "--save", "--shrink-minutes"]
    var words = ["gantry", "drill", path]
    var rest = ProgramArguments.all.drop { $0 != "drill" }.dropFirst()
    while let word = rest.first, word != "--" {
      rest = rest.dropFirst(own.contains(word) ? 2 : 1)
      if word != "--splits", !own.contains(String(word.prefix { $0 != "=" })) { words.append(word) }
    }
    return (words + rest).map(ShellWord.quoted).joined(separator: " ")
  }

  /// Saves the drill before it runs: it is needed most if the run goes wrong. Nil without `--random`.
  func savedDrill(isForCommand: Bool, isLikeAmazon: Bool) throws -> Drill? {
    guard let path else { return nil }
    let text = text(isForCommand: isForCommand)
    if save == nil, let existing: [UInt8] = try Files.read(path), existing != Array(text.utf8) {
      throw ValidationError("\(path) holds another drill. Name the file to write with --save.")
    }
    try OutputFile(path).write(Array(text.utf8))
    let rest = (isLikeAmazon ? " --like-amazon" : "") + (isForCommand ? " -- COMMAND" : "")
    Terminal.note("saved; run it again with: gantry drill \(ShellWord.quoted(path))\(rest)")
    return try Drill.parse(text, source: path)
  }
}
