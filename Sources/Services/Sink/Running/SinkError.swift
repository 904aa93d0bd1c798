internal import Bytes

/// Why a sink cannot start or go on: one clear line.
public struct SinkError: Error, Equatable, Sendable, CustomStringConvertible {
  /// A cause that programs can act on. The raw values are in the sink's log, and `gantry cluster up` reads them.
  public enum Cause: String, Sendable {
    /// The mirror belongs to another table of the same name.
    case otherTable = "other-table"
  }

  public var description: String
  public private(set) var cause: Cause?

  public init(_ description: String) { self.description = description.printable }

  init(_ description: String, cause: Cause) {
    self.init(description)
    self.cause = cause
  }
}
