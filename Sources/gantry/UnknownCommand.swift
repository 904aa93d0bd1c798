internal import ArgumentParser
internal import Settings

/// Names a mistyped command. The parser would blame the words behind it, such as an option that is right.
enum UnknownCommand {
  /// Nil if the arguments begin with commands that exist.
  static func message(for arguments: [String]) -> String? {
    var command: any ParsableCommand.Type = Gantry.self
    var path: String = "gantry"
    for word in arguments {
      let all: [any ParsableCommand.Type] = command.configuration.subcommands
      if all.isEmpty || word.hasPrefix("-") || word == "help" { return nil }
      guard let next: any ParsableCommand.Type = all.first(where: { $0._commandName == word }) else {
        let names: [String] = all.filter { $0.configuration.shouldDisplay }.map { $0._commandName }
        let meant: String? = nested(word, below: all) ?? NearestName.of(word, among: names)
        let hint: String = meant.map { " Did you mean '\($0)'?" } ?? ""
        return """
          Error: '\(path)' has no command '\(word)'.\(hint)
          Usage: \(path) <\(names.joined(separator: "|"))>
            See '\(path) --help' for more information.
          """
      }
      command = next
      path += " \(word)"
    }
    return nil
  }

  /// The first command one level down that has this name, such as `cluster up` for `up`.
  private static func nested(_ word: String, below commands: [any ParsableCommand.Type]) -> String? {
    for parent in commands {
      for child in parent.configuration.subcommands
      where child._commandName == word && child.configuration.shouldDisplay {
        return "\(parent._commandName) \(word)"
      }
    }
    return nil
  }
}
