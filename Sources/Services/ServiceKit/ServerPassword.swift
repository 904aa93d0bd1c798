/// For the servers that a cluster runs.
package enum ServerPassword {
  /// Letters and digits from the system's secure generator, so it needs no quoting.
  package static func random() -> String {
    (0..<3).map { _ in String(UInt64.random(in: .min ... .max), radix: 36) }.joined()
  }
}
