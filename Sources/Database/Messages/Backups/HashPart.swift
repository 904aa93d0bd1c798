/// What one shard adds to a cut.
public protocol HashPart {
  var hashes: ClosedRange<UInt64> { get }
}

extension ShardPart: HashPart {}
extension ArchiveReport: HashPart {}

/// The parts ascend by hash.
extension Array where Element: HashPart {
  /// Whether each hash is in exactly one part (TRAPS 61).
  public var tilesAllHashes: Bool {
    first?.hashes.lowerBound == 0 && last?.hashes.upperBound == .max
      && zip(self, dropFirst()).allSatisfy {
        $0.hashes.upperBound < .max && $0.hashes.upperBound + 1 == $1.hashes.lowerBound
      }
  }

  /// Pairs the parts of two cuts that share hashes. A shard that split between them meets each of its descendants.
  public func paired(with others: [Element]) -> [(Element, Element)] {
    var pairs: [(Element, Element)] = []
    var (left, right) = (self[...], others[...])
    while let one = left.first, let other = right.first {
      pairs.append((one, other))
      if one.hashes.upperBound <= other.hashes.upperBound { left.removeFirst() }
      if other.hashes.upperBound <= one.hashes.upperBound { right.removeFirst() }
    }
    return pairs
  }
}
