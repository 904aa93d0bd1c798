/// What a coordinator's process is short of. The calls that cause the shortage are then refused at once, and others go on.
public struct Pressure: Sendable {
  /// Many requests wait for their answers. A table with a long queue gets no further place in it.
  public var isCrowded = false
  /// Clients have not taken their answers. Calls that move large items would add to them.
  public var hasUnreadAnswers = false

  public init() {}
}
