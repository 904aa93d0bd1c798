internal import HTTPServer
package import Settings

/// Why a process could not start or had to stop: one sentence for its operator.
public struct ProcessFailure: Error, CustomStringConvertible {
  public var description: String

  package init(_ description: String) { self.description = description }

  package static func listening(on address: String, key: String, _ error: any Error) -> ProcessFailure {
    let reason: String = listenReason(error)
    return ProcessFailure(
      "Cannot listen on \(address) ('\(key)'): \(reason). Choose another address, or stop that process.")
  }

  package static func address(_ text: String, key: String) throws -> HostPort {
    guard let address = HostPort(text) else { throw ProcessFailure("'\(key)' is '\(text)', not host:port.") }
    return address
  }
}
