/// Which of several generators one is. They share a schedule, and each makes other operations.
package struct LoadPart: Sendable, Equatable, Decodable, CustomStringConvertible {
  package static let countMax = 1_000

  /// From 1.
  package let number: Int
  package let count: Int

  /// Takes `2/3`.
  package init?(_ text: String) {
    let numbers = text.split(separator: "/", omittingEmptySubsequences: false).map { Int($0) }
    guard numbers.count == 2, let number = numbers[0], let count = numbers[1], number >= 1, number <= count,
      count <= Self.countMax
    else { return nil }
    self.number = number
    self.count = count
  }

  package var description: String { "\(number)/\(count)" }
}

extension LoadSettings {
  /// The place of one of this generator's threads among those of all. The generators may differ in their threads.
  func share(ofThread thread: Int) -> Dispatch.Share {
    let count = part?.count ?? 1
    return Dispatch.Share(thread: thread * count + (part?.number ?? 1) - 1, threads: threads * count)
  }
}
