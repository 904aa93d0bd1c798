package import Delegation
package import HTTPServer
package import NIOCore

/// Sees every API request that this region serves or refuses. The loops of a process share it.
package protocol RequestAuditor: Sendable {
  /// Called once, on the first loop.
  func attach(_ target: any CallTarget, on loop: any EventLoop)
  /// The answer to every request while nothing can be recorded; otherwise nil.
  func refusal() -> HTTPAnswer?
  /// Called on the request's loop before it runs. It may wrap the warden and the reply.
  func watch(_ request: AuditedRequest, warden: inout (any AccessWarden)?, reply: inout (HTTPAnswer) -> Void)
  /// Records a request that a service has answered or refused, and replies on `loop`.
  func record(
    _ report: AccessReport, by reporter: String?, on loop: any EventLoop, _ reply: @escaping (HTTPAnswer) -> Void)
}

package struct AuditedRequest {
  /// Such as `GetItem` or `AssumeRole`; `other` if the operation is unknown.
  package var operation: String
  /// It may hold item values and secrets.
  package var body: ByteBuffer
  package var address: String?
  /// The key that signed. Without a principal it is only what the request claims.
  package var accessKey: String?
  /// The ARN of the user or session; nil if no signature was verified.
  package var principal: String?
  /// The user, role or key that the request changes or assumes.
  package var subject: String?
  /// The caller says that it repeats its queries.
  package var isPolling = false
  package var loop: any EventLoop

  package init(operation: String, body: ByteBuffer, address: String?, loop: any EventLoop) {
    self.operation = operation
    self.body = body
    self.address = address
    self.loop = loop
  }
}
