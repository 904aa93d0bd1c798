internal import ArgumentParser
internal import OS

/// A drill or a trigger starts each command of a user through this one.
struct KeepCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: CommandKeeper.name, abstract: "Runs a command, and ends all its processes when standard input ends.",
    shouldDisplay: false)

  @Argument(parsing: .postTerminator) var words: [String] = []

  func run() throws {
    guard !words.isEmpty else { throw ValidationError("A command must follow --.") }
    throw ExitCode(try CommandKeeper.run(words))
  }
}
