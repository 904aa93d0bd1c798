internal import Environment

/// Why a master key or a key ring cannot be used. The text says what to do, and holds no key.
public struct KeyRingError: Error, Sendable, CustomStringConvertible {
  public let description: String

  public init(_ description: String) { self.description = description }

  static func attempt<Value>(_ body: () throws(DiskError) -> Value) throws(KeyRingError) -> Value {
    do throws(DiskError) { return try body() } catch { throw KeyRingError(error.description) }
  }
}
