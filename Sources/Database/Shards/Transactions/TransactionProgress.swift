import Catalog
public import Environment
import Items
import Messages
import Store

/// How far a leader has come with the actions of one transaction.
///
/// Large items take too long for one turn of the loop, so they are evaluated in steps. A step leaves nothing in the shard:
/// to everybody else, the request arrives with its last step.
public final class TransactionProgress {
  /// Whether the request has to be submitted again, with this object.
  public private(set) var isUnfinished: Bool = false
  /// In the order of the actions. Nil for an item that was locked.
  fileprivate var evaluated: [EvaluatedAction?] = []
  fileprivate var bytes: Int = 0
  private let clock: (() -> Instant)?

  private static let stepMax: Span = .milliseconds(5)

  /// - Parameter clock: without one, there is only one step.
  public init(clock: (() -> Instant)? = nil) { self.clock = clock }

  /// Call this before each further step.
  public func resume() { isUnfinished = false }

  fileprivate func pause() { isUnfinished = true }

  fileprivate func slice() -> TimeSlice? { clock.map { TimeSlice(Self.stepMax, from: $0(), clock: $0) } }
}

/// What one action would do to its item.
struct EvaluatedAction {
  /// All that the result depends on.
  struct Basis: Equatable {
    let settingsVersion: UInt64
    let item: [UInt8]?
  }

  let finding: ItemFinding
  var image: EncodedItem?
  var writes: Bool = false
  /// What it counts towards the limit of a transaction.
  var bytes: Int = 0
  /// Set once other requests may have come in between.
  var basis: Basis?
}

extension ShardMachine {
  /// Evaluates further actions until the step's time is over. Returns nil if the transaction can be decided.
  func advance(_ progress: TransactionProgress, _ actions: [TransactionAction], of id: TransactionID) -> FeatureVerdict?
  {
    let first: Int = progress.evaluated.count
    var time: TimeSlice? = actions.count > 1 ? progress.slice() : nil
    var isOver: Bool = false
    for action: TransactionAction in actions[first...] where progress.bytes <= TransactionLimits.bytesMax {
      guard !isOver else {
        for place: Int in first..<progress.evaluated.count { keepBasis(of: actions[place], &progress.evaluated[place]) }
        progress.pause()
        return .unfinished
      }
      var result: EvaluatedAction?
      if !isLocked(action, against: id), let refusal: Refusal = evaluate(action, into: &result) {
        return .refuse(refusal)
      }
      progress.evaluated.append(result)
      progress.bytes += result?.bytes ?? 0
      // An expression may take long on an item of any size.
      isOver = (action.write.readsItem ? time?.isOverNow() : time?.isOver(afterBytes: result?.bytes ?? 0)) ?? false
    }
    return nil
  }

  /// The result of an action, unless its item or table has changed since the step that found it.
  func stillValid(_ progress: TransactionProgress, _ action: TransactionAction, at place: Int) -> EvaluatedAction? {
    guard place < progress.evaluated.count, let result: EvaluatedAction = progress.evaluated[place] else { return nil }
    return result.basis == nil || result.basis == basis(of: action.write.key) ? result : nil
  }

  func isLocked(_ action: TransactionAction, against id: TransactionID) -> Bool {
    locks[action.write.key].map { $0.owner != id } ?? false
  }

  func evaluate(_ action: TransactionAction, into result: inout EvaluatedAction?) -> Refusal? {
    switch evaluateUnlocked(action.write) {
    case .refuse(let refusal): return refusal
    case .propose(_, let image, let answer):
      result = EvaluatedAction(finding: .passed(answer), image: image, bytes: action.bytes(.passed(answer)))
      result?.writes = !action.onlyChecks
    case .answer(let answer, _):
      guard let finding = ItemFinding(answer) else { fatalError("The answer to a write is about its item.") }
      result = EvaluatedAction(finding: finding, bytes: action.bytes(finding))
      // The item was decoded although the action failed. Uncounted, 100 such items would keep the node busy for seconds.
      if case .invalid = finding { result?.bytes += currentBytes(action.write.key) }
    }
    return nil
  }

  private func keepBasis(of action: TransactionAction, _ result: inout EvaluatedAction?) {
    guard let basis: EvaluatedAction.Basis = basis(of: action.write.key) else {
      result = nil
      return
    }
    result?.basis = basis
  }

  /// Nil if a write of this item would be refused.
  private func basis(of key: RowKey) -> EvaluatedAction.Basis? {
    guard let table = tables[key.table], !table.isClosed, !regions.closing.contains(key.table),
      range?.contains(key.hash) == true
    else { return nil }
    let version: UInt64 = UInt64(table.settings.version)
    if let image = proposed[key.bytes] {
      return EvaluatedAction.Basis(settingsVersion: version, item: image.item?.bytes)
    }
    do { return EvaluatedAction.Basis(settingsVersion: version, item: try store.get(key.bytes)) } catch { return nil }
  }

  private func currentBytes(_ key: RowKey) -> Int {
    if let image = proposed[key.bytes] { return image.item?.sizeBytes ?? 0 }
    guard case .item(let item?) = get(key) else { return 0 }
    return item.sizeBytes
  }
}
