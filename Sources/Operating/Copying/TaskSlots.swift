/// Lets a bounded number of tasks work at once.
actor TaskSlots {
  private var free: Int
  private var waiting: [CheckedContinuation<Void, Never>] = []

  init(_ count: Int) { free = count }

  nonisolated func use(_ body: @Sendable () async throws -> Void) async throws {
    await take()
    do {
      try Task.checkCancellation()
      try await body()
    } catch {
      await give()
      throw error
    }
    await give()
  }

  private func take() async {
    guard free == 0 else {
      free -= 1
      return
    }
    await withCheckedContinuation { waiting.append($0) }
  }

  private func give() {
    if waiting.isEmpty { free += 1 } else { waiting.removeFirst().resume() }
  }

  /// Runs `body` for 0..<`count`, at most `width` at once. The first error cancels the others.
  static func each(_ count: Int, width: Int = .max, _ body: @escaping @Sendable (Int) async throws -> Void) async throws
  {
    try await withThrowingTaskGroup(of: Void.self) { group in
      for index in 0..<count {
        if index >= width { try await group.next() }
        group.addTask { try await body(index) }
      }
      for try await _ in group {}
    }
  }

  /// Runs `body` for the parts of 0..<`count` that have `size` elements.
  static func batches(_ count: Int, of size: Int, _ body: @escaping @Sendable (Range<Int>) async throws -> Void)
    async throws
  {
    try await each((count + size - 1) / size, width: CopyLimits.batchesPerPageMax) { index in
      try await body(index * size..<min(count, (index + 1) * size))
    }
  }
}
