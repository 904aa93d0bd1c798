import Catalog
import Environment
import Expressions
public import Items
public import Messages
public import Raft
import Store

/// What a leader decides about a write.
public enum WriteVerdict: Sendable {
  /// Append `command`; once it is applied, answer `answer`. `image` is what the item will be, nil for a delete.
  case propose(ShardCommand, image: EncodedItem?, answer: WriteAnswer)
  /// Nothing to append. The answer tells what the item was: it may be given once the entry at `after` is committed,
  /// or, if that is nil, once the replica has proved that it still leads.
  case answer(Answer, after: LogIndex?)
  /// Independent of any item.
  case refuse(Refusal)
}

extension ShardMachine {
  private static let nestingText =
    "Nesting Levels have exceeded supported limits: Attributes in the item have nested levels beyond supported limit"

  /// Evaluates a write against the newest proposed state of its item. Only a leader that has applied an entry of its
  /// own term may ask.
  ///
  /// - Parameters:
  ///   - timeMs: when the write was issued.
  ///   - origin: of its stamp.
  public func evaluate(_ write: ItemWrite, timeMs: UInt64 = 0, origin: UInt64? = nil) -> WriteVerdict {
    guard !locks.isLocked(write.key) else {
      Probes.hit(.writeMeetsALock)
      // An answer and no refusal, so that a delayed copy of this request gets the same (TRAPS 36).
      return .answer(.refused(.conflict), after: nil)
    }
    return evaluateUnlocked(write, timeMs: timeMs, origin: origin)
  }

  func evaluateUnlocked(_ write: ItemWrite, timeMs: UInt64 = 0, origin: UInt64? = nil) -> WriteVerdict {
    guard let table = tables[write.key.table], !table.isClosed, !isFenced(table) else { return .refuse(.unknownTable) }
    guard let range, range.contains(write.key.hash) else { return .refuse(.wrongShard) }
    if let origin, isContested(write.key, in: table, by: origin) { return .answer(.refused(.conflict), after: nil) }
    let current: CurrentItem
    do { current = try self.current(write, in: table) } catch {
      return .refuse(unreadable(error))
    }
    if let condition = write.condition, !condition.evaluate(current.map) {
      let shown = write.returns.contains(.onConditionFailure) ? current.item : nil
      return .answer(.conditionFailed(old: shown, oldBytes: current.bytes), after: current.after)
    }
    let verdict =
      switch write.action {
      case .put(let item): put(write, item, current, table)
      case .delete: propose(write, nil, current)
      case .update(let expression, let key): update(write, expression, key, current, table)
      }
    guard table.settings.replication != nil else { return verdict }
    if let residency = table.residency, case .propose(_, let image, _) = verdict,
      // A transaction has no time yet. That of the table's last change stands in.
      residency.prolongs(current.item, as: image, atMs: max(timeMs, ItemVersion(time: table.feed.clock, region: "").ms))
    {
      return .answer(.refused(.invalid(ResidencyPlan.prolongingRefusal)), after: current.after)
    }
    return versioned(verdict, write, table, timeMs: timeMs)
  }

  private func versioned(_ verdict: WriteVerdict, _ write: ItemWrite, _ table: ServedTable, timeMs: UInt64)
    -> WriteVerdict
  {
    guard case .propose(_, let image, let answer) = verdict else { return verdict }
    if table.settings.replication?.isClosed == true || regions.closing.contains(table.settings.id) {
      return .refuse(.unknownTable)
    }
    if let image, FormerCopy.isOne(image, under: table.residency) {
      return .answer(.refused(.invalid(FormerCopy.refusal)), after: proposed[write.key.bytes]?.index)
    }
    let command = ShardCommand.version(write.key, image, time: regions.nextTime(in: table, atMs: timeMs))
    return .propose(command, image: image, answer: answer)
  }

  private func put(_ write: ItemWrite, _ item: EncodedItem, _ current: CurrentItem, _ table: ServedTable)
    -> WriteVerdict
  {
    do {
      if !table.globals.isEmpty || !table.locals.isEmpty, let fault = try table.keyFault(of: item) {
        return .answer(.refused(.invalid(fault)), after: current.after)
      }
      guard let residency = table.residency, residency.holdsCopies else { return propose(write, item, current) }
      guard let whole = try residency.put(item, over: current.item) else {
        return .answer(.refused(.invalid(ResidencyPlan.refusal)), after: current.after)
      }
      return propose(write, whole, current)
    } catch {
      return .refuse(.invalid("The item cannot be read."))
    }
  }

  private func update(
    _ write: ItemWrite, _ expression: UpdateExpression, _ key: EncodedItem, _ current: CurrentItem,
    _ table: ServedTable
  ) -> WriteVerdict {
    // The update only removes, and there is no item. So there is nothing to append.
    if current.map == nil, !expression.createsItem {
      return .answer(.written(WriteAnswer(oldBytes: 0, newBytes: 0)), after: current.after)
    }
    guard let base = current.map ?? (try? key.decode()) else { return .refuse(.invalid("The key cannot be read.")) }
    let changed: AttributeMap
    do { changed = try expression.apply(to: base, exists: current.map != nil) } catch {
      return .answer(.refused(.invalid(error.message)), after: current.after)
    }
    if isNestedTooDeeply(changed, expression) {
      return .answer(.refused(.invalid(Self.nestingText)), after: current.after)
    }
    if !table.isPlain, let fault = table.keyFault(from: current.map ?? AttributeMap(), to: changed) {
      return .answer(.refused(.invalid(fault)), after: current.after)
    }
    if let residency = table.residency, residency.holdsCopies,
      !residency.leaves(base, as: changed, updating: expression.topLevelNames)
    {
      return .answer(.refused(.invalid(ResidencyPlan.refusal)), after: current.after)
    }
    let item = EncodedItem(changed)
    guard table.bytes(of: item) <= ItemSize.bytesMax else {
      let text = "Item size to update has exceeded the maximum allowed size"
      return .answer(.refused(.invalid(text)), after: current.after)
    }
    return propose(write, item, current)
  }

  /// Only the result tells: a value may exceed the limit once it is put below a path or into a list.
  private func isNestedTooDeeply(_ item: AttributeMap, _ update: UpdateExpression) -> Bool {
    update.topLevelNames.contains { (item[$0]?.nestingLevels ?? 0) > ItemLimits.nestingLevelsMax }
  }

  private func propose(_ write: ItemWrite, _ item: EncodedItem?, _ current: CurrentItem) -> WriteVerdict {
    let command = item.map { ShardCommand.put(write.key, $0) } ?? .delete(write.key)
    let answer = WriteAnswer(
      oldBytes: current.bytes, newBytes: item.map { UInt32($0.sizeBytes) } ?? 0,
      old: write.returns.contains(.old) ? current.item : nil,
      new: write.returns.contains(.new) ? item : nil)
    return .propose(command, image: item, answer: answer)
  }

  /// The item as the write finds it: in the newest proposal, else in the store. Not read if nothing depends on it.
  private struct CurrentItem {
    var item: EncodedItem?
    var map: AttributeMap?
    var bytes: UInt32 = 0
    /// The proposal that it comes from.
    var after: LogIndex?
  }

  private func current(_ write: ItemWrite, in table: ServedTable) throws -> CurrentItem {
    var current = CurrentItem()
    if needsCurrent(write) || table.residency?.holdsCopies == true {
      if let image = proposed[write.key.bytes] {
        current.item = image.item
        current.after = image.index
      } else {
        current.item = try store.get(write.key.bytes).map { EncodedItem(trusted: $0) }
      }
    }
    guard let item = current.item else { return current }
    current.bytes = UInt32(item.sizeBytes)
    if write.readsItem { current.map = try item.decode() }
    return current
  }

  private func needsCurrent(_ write: ItemWrite) -> Bool {
    write.readsItem || !write.returns.isDisjoint(with: [.old, .oldSize])
  }
}
