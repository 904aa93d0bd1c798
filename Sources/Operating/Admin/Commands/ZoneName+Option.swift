internal import OS
internal import Settings

extension ZoneName {
  /// Refuses a value of `--zone` that no topology could have.
  static func check(option zone: String?) throws(CommandError) {
    guard zone.map(isValid) ?? true else { throw CommandError("--zone takes \(form)", exitCode: 2) }
  }
}
