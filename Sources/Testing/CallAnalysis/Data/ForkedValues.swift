internal import Items

/// Finds two writes that built on the same value of a counter or collection. One of them replaced the other.
enum ForkedValues {
  static func find(_ past: DataPast) -> [ApplicationFinding] {
    past.items.flatMap { item in Derivation.all(in: item).flatMap { find($0.name, $0.derivation, item, past) } }
  }

  private static func find(_ name: String, _ derivation: Derivation, _ item: ItemPast, _ past: DataPast)
    -> [ApplicationFinding]
  {
    let links = derivation.links
    let uses = Dictionary(links.flatMap { labels(of: $0.write).values }.map { ($0, 1) }, uniquingKeysWith: +)
    return zip(links, links.dropFirst()).compactMap { first, second in
      guard isFork(first, second, name, item) else { return nil }
      let (lost, kept) = (first.write.access.values[name], second.write.access.values[name])
      let isStale = second.read.from > first.write.to
      // Somebody outside the endpoint has set the value back.
      if isStale, second.read.access.isStrong { return nil }
      let between = item.before(second.write).filter { $0.isRead && $0.place > first.write.place }
      let informed = between.filter { $0.access.values[name] != second.read.access.values[name] }
      // With reads to spare, the second write may build on a newer one in some other way.
      guard informed.isEmpty || derivation.isExact && derivation.spareReads * 10 <= links.count,
        isStale || past.isConcurrent
      else { return nil }
      // A clock does not go back between two writes of which one follows the other.
      let goesBack =
        isStale && links.count >= 20 && derivation.bases >= 3
        && derivation.spareReads * 10 <= links.count && kept?.step(from: lost)?.isDownward == !second.step.isDownward
      let isCounted = second.step == .growth || !mayAgree(first, second, uses)
      let isProven = isCounted && (derivation.isProven || goesBack)
      return ApplicationFinding(
        isStale ? .staleWriteBack : .lostUpdate, [first.write, second.write],
        lanes: ["earlier change": [first.read, first.write], "later change": [second.read, second.write]],
        attributes: [name],
        isStale
          ? "a write built on a value that had been replaced before the read began"
          : "two writes built on the same value, and no condition stopped the second",
        doubt: isProven ? nil : "that is right only if the last writer may win")
    }
  }

  private static func isFork(_ first: Derivation.Link, _ second: Derivation.Link, _ name: String, _ item: ItemPast)
    -> Bool
  {
    guard first.read.access.values[name] == second.read.access.values[name], !second.write.access.isGuarded,
      !first.write.access.isGuarded || first.write.to < second.write.from,
      item.before(second.write).last(where: { $0.writes(name) && ($0.isAcknowledged || $0.isUncertain) })
        === first.write
    else { return false }
    guard let lost = first.write.access.values[name]?.members else { return true }
    return !Set(lost).isSubset(of: second.write.access.values[name]?.members ?? [])
  }

  /// Whether both writes may mean the same number: they bring the same new id, or each signs a heartbeat with its name.
  private static func mayAgree(_ first: Derivation.Link, _ second: Derivation.Link, _ uses: [ValueTrace: Int]) -> Bool {
    labels(of: second.write).contains { name, value in
      value == first.write.access.values[name] ? value != second.read.access.values[name] : uses[value] ?? 0 >= 3
    }
  }

  private static func labels(of write: ItemEvent) -> [String: ValueTrace] {
    write.access.values.filter { $0.value.number == nil && !$0.value.isTime }
  }
}
