/// Puts a report into the terms of the pytest plugin, whose user has other options and no `before` or `afterwards`.
struct TestWording {
  let isTest: Bool

  private static let options = [
    "accept", "at-least-once", "budget", "failures", "ignore", "late", "lease", "mock", "require-all", "show-values",
    "without",
  ]
  private static let phrases = [
    ("'afterwards' exited with 1", "The test's check failed"),
    ("'afterwards' fails", "the test fails"),
    ("with --before", "in a fixture"),
    ("let --before", "let a fixture"),
    ("AWS_ENDPOINT_URL or --port", "botocore"),
    ("--json", "--gantry-reports"),
    ("so few mistakes can show", "so only its assertions can show a mistake"),
    ("--show-keys", "--show-values"),
    ("with --afterwards", "with an assertion"),
    ("he command", "he test"),
  ]

  /// Only for Gantry's own sentences.
  func of(_ sentence: String) -> String {
    guard isTest else { return sentence }
    let changes = Self.phrases + Self.options.map { ("--\($0)", "--gantry-\($0)") }
    return changes.reduce(sentence) { $0.replacing($1.0, with: $1.1) }
  }

  /// Changes only Gantry's heading in a run's output.
  func of(output: String) -> String {
    let heading = "['afterwards' exited with 1]"
    return output.replacing(heading, with: of(heading))
  }
}
