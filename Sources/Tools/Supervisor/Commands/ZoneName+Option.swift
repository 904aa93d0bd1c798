internal import Settings

extension ZoneName {
  /// Refuses a value of `--zone` that no topology could have.
  static func check(option zone: String?) throws(SupervisorError) {
    guard zone.map(isValid) ?? true else { throw SupervisorError("--zone takes \(form)", exitCode: 2) }
  }
}
