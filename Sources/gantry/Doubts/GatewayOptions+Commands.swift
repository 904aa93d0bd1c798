internal import Bytes
internal import OS
internal import Records

extension GatewayOptions {
  /// These options again, for a command to paste. Each begins with a blank.
  var flags: String {
    let given: KeyValuePairs<String, String?> = [
      "config": config, "endpoint": endpoint, "streams-endpoint": streamsEndpoint, "table": table, "region": region,
    ]
    return given.compactMap { option in option.value.map { " --\(option.key) \(ShellWord.quoted($0))" } }.joined()
  }

  /// The ways to settle an entry, each as a comment and a command.
  func commands(for entry: DoubtEntry) -> String {
    entry.commands.all(flags: flags).map { "# This \($0.purpose):\n\($0.line.printable)" }.joined(separator: "\n")
  }
}
