/// What a load, a drill or an exploration has checked, for a CI system. All its texts are plain text.
package struct CheckSuite: Sendable, Equatable {
  package enum Outcome: String, Sendable {
    case passed, failed
    /// It had to be checked and could not be. CI counts it as an error.
    case unchecked
    /// It does not count for the verdict.
    case skipped
  }

  package struct Check: Sendable, Equatable {
    package var name: String
    package var outcome: Outcome
    package var detail: String
    /// Shown line by line, such as what a failed command printed.
    package var output: String
    /// One word for why it did not pass.
    package var cause: String?

    package init(name: String, outcome: Outcome, detail: String, output: String = "", cause: String? = nil) {
      self.name = name
      self.outcome = outcome
      self.detail = detail
      self.output = output
      self.cause = cause
    }
  }

  package var name: String
  package var verdict: String
  package var seconds: Double
  package var checks: [Check]
  /// The gravest cause of its checks.
  package var cause: String?

  package init(name: String, verdict: String, seconds: Double, checks: [Check]) {
    (self.name, self.verdict, self.seconds, self.checks) = (name, verdict, seconds, checks)
  }

  /// A run that came to no verdict. Without it, CI would show only what passed before.
  package init(name: String, failure: String) {
    let check = Check(name: "it runs to its end", outcome: .unchecked, detail: failure)
    self.init(name: name, verdict: "invalid", seconds: 0, checks: [check])
  }
}
