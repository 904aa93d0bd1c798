internal import CallAnalysis
internal import Items

/// Turns items into measures. It hides words that vary between correct runs, times, versions, and the names that the
/// user ignores. Pure.
struct DataMask {
  /// A single value of an item, at any depth.
  struct Value: Hashable {
    /// Its form is a sum or an empty text.
    var place: Measure
    var text: String
  }

  let ignored: Set<String>
  /// The places that move with the clock, and by how many seconds each is ahead of it.
  private(set) var times: [Measure: Double] = [:]
  private(set) var versions: Set<Measure> = []
  private let steadyWords: SteadyWords

  init(_ references: [RunRecord], ignoring ignored: Set<String>) {
    self.ignored = ignored
    let constants = [JSONValue.null, .bool(true), .bool(false)].map(\.compact)
    steadyWords = SteadyWords(
      references.map { run in
        let items: [JSONValue?] = run.changes.flatMap { [$0.item.key, $0.old, $0.new] }
        let stored: [String] = items.flatMap { $0?.texts ?? [] } + constants
        return stored + run.attempts.flatMap(\.tables) + run.processes.compactMap(\.answer)
      })
    times = findTimes(references)
    versions = findVersions(references[0])
  }

  func masked(_ text: String) -> String { steadyWords.masked(text) }

  func varies(_ word: Substring) -> Bool { !steadyWords.contains(word) }

  func family(of item: ItemName) -> Measure.Family {
    let parts = item.key.fields.map { masked($0.value.fields.first?.value.text ?? "") }
    return Measure.Family(table: masked(item.table), key: parts.joined(separator: "|"))
  }

  func effect(of changes: [VersionChange]) -> DataEffect {
    var effect = DataEffect()
    // A `Double` would hide a small change of a number with more than 15 digits.
    var sums: [Measure: Number] = [:]
    for change in changes {
      let same = Set(change.old?.fields ?? []).intersection(change.new?.fields ?? [])
      for case (let version?, let sign) in [(change.old, -1.0), (change.new, 1.0)] {
        effect[Measure(family: family(of: change.item)), default: 0] += sign
        let changed = JSONValue.object(version.fields.filter { !same.contains($0) })
        for value in values(in: changed, of: change.item) where !versions.contains(value.place) {
          if value.place.form == .sum, times[value.place] == nil {
            if let number = try? Number(parsing: Array(value.text.utf8)),
              let sum = try? (sums[value.place] ?? .zero) + (sign < 0 ? -number : number)
            {
              sums[value.place] = sum
            } else {
              effect[value.place, default: 0] += sign * (Double(value.text) ?? 0)
            }
            effect[value.place.with(.count), default: 0] += sign
          } else {
            effect[value.place.with(.text(masked(value.text))), default: 0] += sign
          }
        }
      }
    }
    for (place, sum) in sums { effect[place, default: 0] += Double(sum.description) ?? 0 }
    return effect.filter { abs($0.value) > 1e-6 }
  }

  /// The values that are gone, and that are neither times nor versions. A random id counts.
  func replacedValues(by change: VersionChange) -> Set<Value> {
    let gone = Set(values(in: change.old, of: change.item)).subtracting(values(in: change.new, of: change.item))
    return gone.filter { times[$0.place] == nil && !versions.contains($0.place) }
  }

  func replacesData(_ change: VersionChange) -> Bool { !replacedValues(by: change).isEmpty }

  /// Without the key, and without ignored names.
  func values(in version: JSONValue?, of item: ItemName) -> [Value] {
    let family = family(of: item)
    return members(of: version).filter { item.key.member($0.name) == nil }.flatMap { name, value in
      let isSteady = SteadyWords.words(in: name).allSatisfy(steadyWords.contains)
      return values(in: value, at: Measure(family: family, attribute: isSteady ? name : masked(name)))
    }
  }

  private func members(of map: JSONValue?) -> [(name: String, value: JSONValue)] {
    let all = (map?.fields ?? []).map { (name: String(decoding: $0.name, as: UTF8.self), value: $0.value) }
    return all.filter { !ignored.contains($0.name) }
  }

  private func values(in value: JSONValue, at place: Measure) -> [Value] {
    guard let typed = value.fields.first else { return [] }
    var inner = place
    switch String(decoding: typed.name, as: UTF8.self) {
    case "M":
      return members(of: typed.value).flatMap { name, member in
        inner.path = "\(place.path).\(masked(name))"
        return values(in: member, at: inner)
      }
    case "L", "SS", "NS", "BS":
      inner.path += "[]"
      return (typed.value.elements ?? []).flatMap {
        values(in: $0.text == nil ? $0 : .object([.init(name: [typed.name[0]], value: $0)]), at: inner)
      }
    case "N": return [Value(place: place.with(.sum), text: typed.value.text ?? "")]
    case "NULL": return [Value(place: place.with(.text("")), text: JSONValue.null.compact)]
    default: return [Value(place: place.with(.text("")), text: typed.value.text ?? typed.value.compact)]
    }
  }

  private func findTimes(_ references: [RunRecord]) -> [Measure: Double] {
    var samples: [Measure: [ClockSample]] = [:]
    for run in references {
      var first: [Measure: ClockSample] = [:]
      for attempt in run.attempts {
        let all = attempt.changes.flatMap { values(in: $0.new, of: $0.item) + values(in: $0.old, of: $0.item) }
        for value in all where first[value.place] == nil && masked(value.text).contains("*") {
          first[value.place] = ClockSample(text: value.text, clock: attempt.time + run.clockShift)
        }
      }
      for (place, sample) in first { samples[place, default: []].append(sample) }
    }
    let longestRun = references.flatMap(\.processes).map(\.seconds).max() ?? 0
    return samples.compactMapValues { ClockSample.lead(of: $0, runSeconds: longestRun) }
  }

  /// A guarded number that changes alone, or only with a time, is a counter and so data.
  private func findVersions(_ run: RunRecord) -> Set<Measure> {
    var pinned: [ItemName: Set<String>] = [:]
    for attempt in run.attempts {
      for item in attempt.items { pinned[item, default: []].formUnion(attempt.pinned) }
    }
    var found: Set<Measure> = []
    for change in run.changes where change.old != nil {
      guard let names = pinned[change.item], !names.isEmpty else { continue }
      let old = Set(values(in: change.old, of: change.item))
      let changed = old.symmetricDifference(values(in: change.new, of: change.item)).map(\.place)
      let data = Set(changed.filter { times[$0] == nil })
      let changesMore = data.contains { change.step(of: $0.attribute) != 1 || !names.contains($0.attribute) }
      for place in data {
        let isPinned = names.contains(place.attribute)
        let step = change.step(of: place.attribute).map { Number($0) }
        if ItemRules.isVersion(isPinned: isPinned, step: step, changesMore: changesMore) { found.insert(place) }
      }
    }
    return found
  }
}

extension VersionChange {
  /// What it adds to a whole number. A missing attribute starts at 0.
  fileprivate func step(of name: String) -> Int? {
    let before = Int(old?.member(name)?["N"]?.text ?? "0")
    guard let before, let after = Int(new?.member(name)?["N"]?.text ?? "") else { return nil }
    return after &- before
  }
}
