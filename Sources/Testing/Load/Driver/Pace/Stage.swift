public import Environment

/// A piece of an open loop's time, in which its rate stays or changes evenly.
public struct Stage: Sendable, Equatable {
  /// Operations a second at its beginning and at its end.
  public var from: Double
  public var to: Double
  public var length: Span

  public init(from: Double, to: Double, length: Span) {
    self.from = from
    self.to = to
    self.length = length
  }

  public static func steady(_ rate: Double, _ length: Span) -> Stage { Stage(from: rate, to: rate, length: length) }

  /// Operations that are due in the stage, not rounded.
  var operations: Double { (from + to) / 2 * seconds }

  var seconds: Double { Double(length.nanoseconds) / 1e9 }
}

/// What a person wrote is no such thing as was asked for; the message says what is.
public struct LoadError: Error, Sendable, Equatable, CustomStringConvertible {
  public var description: String

  public init(_ description: String) { self.description = description }
}
