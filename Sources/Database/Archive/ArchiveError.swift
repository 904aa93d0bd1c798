import Environment

/// Why an archive cannot be read or written. The text names objects, never items.
public struct ArchiveError: Error, Sendable, Equatable, CustomStringConvertible {
  public enum Kind: Sendable, Equatable {
    /// There is no such backup or restore point.
    case notFound
    /// The time lies outside the period that the archive covers.
    case notRestorable
    /// An object is missing, or is not what was written.
    case damaged
    case newerFormat
    /// A later call may succeed.
    case unavailable
    /// Somebody has to act on the object store.
    case refused
  }

  public var kind: Kind
  public var description: String

  public init(_ kind: Kind, _ description: String) {
    self.kind = kind
    self.description = description
  }

  /// The archive asks only for objects that it has listed or written, so a missing one is damage.
  init(_ error: ObjectStoreError) {
    switch error.kind {
    case .notFound, .damaged: self.init(.damaged, error.description)
    case .exists, .unavailable: self.init(.unavailable, error.description)
    case .refused: self.init(.refused, error.description)
    }
  }

  static func damaged(_ name: String, _ reason: String) -> ArchiveError {
    ArchiveError(.damaged, "The archive's object \(name) is damaged: \(reason).")
  }
}
