internal import OS
internal import Settings
internal import System

/// The value of an option that says where PostgreSQL is.
enum PostgresOption {
  /// Returns the text as it is. Where it has a password, warns of that, and hides it in the list of processes.
  static func taken(_ text: String) throws -> String {
    let connection = ConnectionText(text)
    guard !connection.isMisread else {
      throw CommandError("the connection URL cannot be used: \(ConnectionText.formAdvice)", exitCode: 2)
    }
    guard connection.password != nil else { return text }
    ProcessArguments.replace(text, with: connection.masked)
    Terminal.note("gantry: warning: \(ConnectionText.passwordWarning)")
    return text
  }
}
