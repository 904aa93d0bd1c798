internal import OS

extension CommandError {
  /// Stops a start or a restore before its first change. Each piece of advice begins a line.
  static func refusal(_ cause: String, _ advice: String...) -> CommandError {
    CommandError((["\(cause); nothing was changed."] + advice).joined(separator: "\n  "))
  }
}
