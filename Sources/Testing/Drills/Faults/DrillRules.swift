internal import Admin
internal import Settings
internal import Synchronization
internal import Topology

/// The rules for errors on demand that a drill has added. It removes no others.
final class DrillRules: Sendable {
  private let ids: Mutex<[ErrorRule: [String]]> = Mutex([:])
  private let changed: Mutex<[ErrorRule: Int]> = Mutex([:])
  private let warnings: Mutex<[ErrorRule: String]> = Mutex([:])

  func add(_ rule: ErrorRule, in folder: DataFolder) async throws {
    let state: ErrorRuleState = try await ErrorCommands(folder).add(rule)
    ids.withLock { $0[rule, default: []].append(state.id) }
    warnings.withLock { $0[rule] = state.warning }
  }

  /// Of equal rules it ends the oldest.
  func end(_ rule: ErrorRule, in folder: DataFolder) async throws {
    guard let id: String = ids.withLock({ $0[rule]?.first }) else { return }
    let commands: ErrorCommands = ErrorCommands(folder)
    let isKnown: Bool = try await commands.list().contains { $0.id == id }
    let count: Int? = isKnown ? try await commands.heal(id: id).first?.injected : nil
    ids.withLock { $0[rule, default: []].removeAll { $0 == id } }
    changed.withLock { $0[rule] = count }
  }

  /// Of a rule that has just ended; nil if somebody else had removed it.
  func changedCalls(of rule: ErrorRule) -> Int? { changed.withLock { $0[rule] } }

  func warning(about rule: ErrorRule) -> String? { warnings.withLock { $0[rule] } }
}
