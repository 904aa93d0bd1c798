internal import CallAnalysis

/// Finds the calls for the failures that depend on what the command does before or after the call. Pure.
struct FittingCalls {
  let run: RunRecord

  /// A caller whose `Limit` is filled may want no more than that. It gets short pages only if it is seen to go on.
  func pages(for kind: FailureKind) -> [Attempt] {
    let continued = run.continuedPages.map { run.attempts[$0] }
    let paging = Set(continued.map(\.group))
    // A stream never ends, so a consumer may stop at any answer, and leave the rest to its next start.
    let polling = Set(continued.filter { $0.page?.count == 0 }.map(\.group))
    return run.attempts.filter { attempt in
      let isStream = attempt.kind == .stream
      guard let page = attempt.page, !PageCutter.sizes(for: kind, of: page, isStream: isStream).isEmpty else {
        return false
      }
      if kind == .emptyPage { return !isStream || polling.contains(attempt.group) }
      let wantsAll = !isStream && page.scanned < page.limit ?? .max
      return wantsAll || paging.contains(attempt.group)
    }
  }

  /// A second run counts only where the first has left an item that expires.
  var expiringItems: [Attempt] {
    let written = Set(run.firstProcess.changes.map(\.item.table))
    return run.attempts.filter { $0.expiry != nil && ($0.process == 0 || !written.isDisjoint(with: $0.tables)) }
  }

  /// Writes whose item the same start changes again.
  var supersededWrites: [Attempt] {
    let attempts = run.attempts(of: 0)
    let changes = Self.places(Array(attempts.indices)) { attempts[$0].changes.map(\.item) }
    return attempts.indices.filter { place in attempts[place].changes.contains { changes[$0.item]?.last != place } }
      .map { attempts[$0] }
  }

  /// Reads of what the last write has changed, if that was not its first change.
  var laggingReads: [Attempt] {
    var earlier: Set<ItemName> = []
    var earlierTables: Set<String> = []
    var newest: [ItemName] = []
    return run.attempts.filter { attempt in
      if attempt.kind == .write, !attempt.items.isEmpty {
        earlier.formUnion(newest)
        earlierTables.formUnion(newest.map(\.table))
        newest = attempt.changes.map(\.item)
      }
      let changed = attempt.isEventual ? newest.filter(attempt.covers) : []
      return changed.contains { attempt.items.isEmpty ? earlierTables.contains($0.table) : earlier.contains($0) }
    }
  }

  /// Writes after a read, if the command may have another thread that writes there too.
  var contestedWrites: [Attempt] {
    let attempts = run.attempts.filter { $0.process == 0 }
    let reads = attempts.indices.filter { attempts[$0].kind == .read }
    let readsOfItems = Self.places(reads) { attempts[$0].items }
    let readsOfTables = Self.places(reads) { attempts[$0].items.isEmpty ? attempts[$0].tables : [] }
    let writes = attempts.indices.filter { attempts[$0].kind == .write }
    let writesOfItems = Self.places(writes) { attempts[$0].items }
    let writesOfGroups = Self.places(writes) { [attempts[$0].group] }
    let hasThreads = attempts.contains(where: \.isConcurrent)
    return writes.filter { place in
      attempts[place].items.contains { item in
        let own = readsOfItems[item] ?? readsOfTables[item.table] ?? []
        guard own.count > 1, own[0] < place else { return false }
        // Threads that did not overlap this time look like a loop.
        if let last = writesOfGroups[attempts[place].group]?.last, last > max(place, own[1]) { return true }
        return (hasThreads || own[1] == own[0] + 1) && writesOfItems[item]?.last != place
      }
    }.map { attempts[$0] }
  }

  private static func places<Key: Hashable>(_ all: [Int], by keys: (Int) -> [Key]) -> [Key: [Int]] {
    all.reduce(into: [:]) { found, place in
      for key in keys(place) { found[key, default: []].append(place) }
    }
  }
}
