internal import Bytes
internal import CallAnalysis
internal import Items

/// Names a call together with the damage that it does. Accept files hold it, so what goes in must not change. Pure.
///
/// It leaves out what small changes of a program alter: the call's number and line, its values and its placeholders.
struct CallFingerprint {
  let baseline: Baseline

  /// Up to so many similar calls are told apart.
  private static let distinctCallsMax = 3

  private var usual: [Attempt] { baseline.record.firstProcess.attempts }

  func text(of site: FlawSite) -> String {
    guard let call = site.call else { return Self.digest([]) }
    let own = shape(of: call, isLoop: isLoop(call))
    // A new call just like an accepted one must show too.
    let copies = isLoop(call) ? 0 : usual.count { $0.group == call.group && shape(of: $0, isLoop: false) == own }
    return Self.digest([own, "\(copies)"] + damagedPlaces(at: site))
  }

  /// For a mistake that failures at several calls bring out. It does not name the call.
  func textOfCause(at site: FlawSite) -> String? {
    func name(_ family: Measure.Family) -> String { "\(family.table) \(Self.kind(of: family))" }
    switch site.flaw.cause {
    case .lockWithoutEnd(let lock): return Self.digest(["lock", name(lock.family)])
    case .formerHolder(let lock): return Self.digest(["lease", name(lock)])
    case .unusableData(let lastCall): return Self.digest(["unusable", lastCall])
    case .brokenLink(let place): return Self.digest(["link", place.family.table, place.attribute])
    case .unreadChildShard: return Self.digest(["child"] + (site.call?.tables ?? []).map(baseline.mask.masked))
    case .errorForStoredWork: return Self.digest(["stored"] + site.run.failures.work.words)
    case .leftover, nil:
      let isBrokenOff = [.halfDone, .dataDestroyed].contains(site.flaw.kind) && !site.flaw.deviations.isEmpty
      return isBrokenOff ? Self.digest(damagedPlaces(at: site)) : nil
    }
  }

  /// A loop's items are one kind. After a scan, chance decides which of them a call has.
  private func isLoop(_ call: Attempt) -> Bool {
    let similar = usual.count { $0.group == call.group }
    let scans = usual.contains { $0.call.operation == "Scan" } && similar > 1
    return scans || similar > Self.distinctCallsMax || call.call.operation.hasPrefix("Batch")
  }

  private func damagedPlaces(at site: FlawSite) -> [String] {
    let isLoop = site.call.map(isLoop) == true
    let places = damage(at: site).map(\.measure).map {
      "\($0.family.table) \(isLoop ? "" : Self.kind(of: $0.family)) \($0.attribute)"
    }
    return Set(places).sorted()
  }

  /// For a finding that tells only an operation and a table. It stands for all such calls.
  func text(of calls: [Attempt], about subject: [String]) -> String {
    Self.digest(Set(calls.map { shape(of: $0, isLoop: true) }).sorted() + subject)
  }

  /// A flaw lists only the deviations that prove it. Its entry must not accept others along with them.
  private func damage(at site: FlawSite) -> [Deviation] {
    let run = site.run
    guard !site.flaw.deviations.isEmpty, run.hasSucceeded || baseline.isIdempotent else {
      return FlawSite.telling(site.flaw.deviations)
    }
    let all = baseline.deviations(of: run, from: run.failures.hasTwoCopies ? baseline.twice : baseline.once)
    return FlawSite.telling(site.flaw.deviations + all)
  }

  private func shape(of call: Attempt, isLoop: Bool) -> String {
    guard call.mocked == nil else { return call.group }
    let kinds = call.items.map { item -> String in
      guard isLoop else { return Self.kind(of: baseline.mask.family(of: item)) }
      let prefixes = item.key.fields.compactMap { $0.value["S"]?.text?.split(separator: "#").dropLast().first }
      return prefixes.filter { !$0.contains(where: \.isNumber) }.joined(separator: " ")
    }
    // Some libraries order the clauses of an expression by chance.
    let words = call.expressions.flatMap { Self.words(in: $0) }.map { $0.lowercased() }
    let tables = call.tables.map { baseline.mask.masked($0) }
    return ([call.call.operation] + tables + Set(kinds).sorted() + Set(words).sorted()).joined(separator: " ")
  }

  /// `ORDER#7` and `ORDER#8` are of one kind, but `COUNT#views` and `COUNT#stock` are not.
  private static func kind(of family: Measure.Family) -> String { words(in: family.key).joined(separator: " ") }

  private static func words(in text: String) -> [Substring] {
    text.split { !$0.isLetter && !$0.isNumber }.filter { !$0.contains(where: \.isNumber) }
  }

  private static func digest(_ parts: [String]) -> String {
    UInt64(CRC32C.checksum(Array(parts.joined(separator: "\n").utf8))).digits(8)
  }
}
