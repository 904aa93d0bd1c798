/// Lets the tasks with the same key work one after the other.
package actor TaskTurns {
  /// A key is there while a task has its turn.
  private var waiting: [String: [CheckedContinuation<Void, Never>]] = [:]

  package init() {}

  package nonisolated func take<Result>(_ key: String, _ work: () async throws -> Result) async throws -> Result {
    await begin(key)
    do {
      let result = try await work()
      await end(key)
      return result
    } catch {
      await end(key)
      throw error
    }
  }

  private func begin(_ key: String) async {
    if waiting[key] == nil { waiting[key] = [] } else { await withCheckedContinuation { waiting[key]?.append($0) } }
  }

  private func end(_ key: String) {
    if waiting[key]?.isEmpty == true { waiting[key] = nil } else { waiting[key]?.removeFirst().resume() }
  }
}
