/// A table that is restored or salvaged gets a new stream, and the stream's policy has to follow.
extension [AttachedPolicy] {
  /// The policies of the table, and of the stream with this label.
  package func keeping(stream label: String?) -> Self { filter { $0.stream == nil || $0.stream == label } }

  /// Gives each stream's policy to the stream with this label. Nil drops them.
  package func moved(toStream label: String?) -> Self {
    compactMap { policy in
      guard let old = policy.stream else { return policy }
      return label.map {
        AttachedPolicy(stream: $0, text: policy.text.replacing(old, with: $0), revision: policy.revision)
      }
    }
  }
}
