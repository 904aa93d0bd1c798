public import NIOCore
internal import TLS

extension Endpoint {
  /// Does the TLS handshake on a connected channel, if the endpoint says https. Closes the channel if that fails. On its
  /// loop.
  ///
  /// - Parameter authorities: a PEM file; nil: the system's. A ``member`` has its own.
  public func secure(
    _ channel: any Channel, authorities: String? = AWSCredentials.variable("AWS_CA_BUNDLE")
  ) -> EventLoopFuture<any Channel> {
    guard isSecure else { return channel.eventLoop.makeSucceededFuture(channel) }
    let timeout: TimeAmount = .milliseconds(ClientLimits.connectTimeoutMs)
    do {
      if let member { return try MemberTLS(member).connect(channel, timeout: timeout).map { channel } }
      return try ClientTLS(authorities: authorities).connect(channel, to: host, timeout: timeout).map { channel }
    } catch {
      channel.close(promise: nil)
      return channel.eventLoop.makeFailedFuture(error)
    }
  }

  /// Explains an error of connecting or of ``secure(_:authorities:)``.
  public func failure(connecting error: any Error) -> TransportFailure {
    if let failure = error as? ProxyFailure {
      var result = TransportFailure(.connect, "\(self): \(failure.reason); NO_PROXY lists the hosts to reach directly")
      result.isOfHandshake = true
      return result
    }
    guard let failure: TLSFailure = error as? TLSFailure else {
      return TransportFailure(.connect, "\(self): nothing answers there")
    }
    let advice: String =
      failure == .untrusted && member == nil ? "; AWS_CA_BUNDLE names a file of other authorities" : ""
    var result: TransportFailure = TransportFailure(.connect, "\(self): \(failure)\(advice)")
    result.isOfHandshake = true
    return result
  }
}
