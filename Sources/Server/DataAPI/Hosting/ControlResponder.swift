package import HTTPServer

/// Answers the calls that are off the hot path.
package protocol ControlResponder: Sendable {
  /// Runs an operation that ``Dispatcher`` does not run itself. `host` is the request's `Host` header.
  func run(_ body: UnsafeBufferPointer<UInt8>, host: String?, _ exchange: Exchange) throws(APIError)
  /// Answers a call of the query protocol. Only `GetCallerIdentity` gets status 200.
  func answer(form: UnsafeBufferPointer<UInt8>, requestID: () -> [UInt8]) -> HTTPAnswer
}
