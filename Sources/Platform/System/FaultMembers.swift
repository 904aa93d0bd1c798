/// What the sender and the receiver of `POST /faults` must agree on.
package enum FaultMembers {
  /// The members of an order that 0.4.0 accepts but ignores. A process that obeys them names them in its answer.
  package static let confirmed = ["reject", "frameBytesMax", "bitsPerSecond"]
}
