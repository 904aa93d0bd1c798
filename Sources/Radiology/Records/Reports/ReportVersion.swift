/// What one message said about a report. Its item never changes.
struct ReportVersion {
  /// What it replaces. The raw values are stored.
  enum Scope: String {
    /// Only the observations that it names.
    case observations
    /// All of an unsigned report. Of a signed one, the observations that it names.
    case unsigned
    /// All but the addenda.
    case report
  }

  /// The message's time.
  var ms: Int
  var status: ReportStatus
  /// When it was written or signed.
  var at: String
  var scope: Scope = .observations
  var observations: [Observation] = []
  /// TXA-12.
  var document: String?
  /// Nil if it was made from a report's item.
  var source: String?
}

/// Texts go to the attributes that a report has, so that residency rules for those cover the versions too.
/// `observations` says how to cut them apart again.
extension ReportVersion {
  init?(_ item: RecordItem) {
    guard let status = item["versionStatus"].flatMap(ReportStatus.init(rawValue:)),
      let scope = item["replaces"].flatMap(Scope.init)
    else { return nil }
    self.init(
      ms: item[number: "messageMs"], status: status, at: item["statusAt"] ?? "", scope: scope,
      document: item["documentNumber"], source: item["source"])
    var rests = ["findingsText", "impressionText"].map { ArraySlice((item[$0] ?? "").utf8) }
    for entry in item[list: "observations"] {
      guard let role = entry["role"].flatMap(Observation.Role.init), let length = Int(entry["bytes"] ?? ""),
        (0...RecordLimits.keptBytesMax).contains(length)
      else { return nil }
      let side = role == .impression ? 1 : 0
      let text = String(decoding: rests[side].prefix(length), as: UTF8.self)
      if length > 0 { rests[side] = rests[side].dropFirst(length + 1) }
      observations.append(Observation(role: role, code: entry["code"] ?? "", part: entry["part"] ?? "", text: text))
    }
  }

  func write(to item: RecordItem) {
    (item["versionStatus"], item["statusAt"], item["replaces"]) = (status.rawValue, at, scope.rawValue)
    (item["documentNumber"], item["source"], item[number: "messageMs"]) = (document, source, ms)
    item["findingsText"] = observations.filter { $0.role != .impression }.text
    item["impressionText"] = observations[.impression].text
    item[list: "observations"] = observations.map {
      ["role": $0.role.rawValue, "code": $0.code, "part": $0.part, "bytes": "\($0.text.utf8.count)"]
        .filter { !$0.value.isEmpty }
    }
  }

  /// Versions for the text that an earlier release or another application left in a report.
  static func inherited(from report: RecordItem) -> [ReportVersion] {
    let status = report["reportStatus"].flatMap(ReportStatus.init(rawValue:)) ?? .draft
    let all = Array("\n\(report["findingsText"] ?? "")".utf8)
    let hasVersions = report[number: "versionCount"] > 0
    let addenda = hasVersions ? 0 : max(0, report[number: "addendumBytes"])
    let texts = [all.dropLast(addenda), all.suffix(addenda)].map { String(decoding: $0.dropFirst(), as: UTF8.self) }
    let pieces = [
      ("findingsText", Observation(role: .inherited, text: texts[0])),
      ("impressionText", Observation(role: .impression, text: report["impressionText"] ?? "")),
      ("reportStatus", Observation(role: .addendum, text: texts[1])),
    ].filter { hasVersions || !$1.text.isEmpty || ($1.isBody && report.timeMs(of: $0) > 0) }
    // The pieces of an amended report have times of their own. A late correction may belong between them.
    var byTime = Dictionary(grouping: pieces) {
      report.timeMs(of: status == .amended && !hasVersions ? $0.0 : "reportStatus")
    }
    if byTime.isEmpty { byTime[report.timeMs(of: "reportStatus")] = [] }
    return byTime.sorted { $0.key < $1.key }.map { ms, pieces in
      ReportVersion(
        ms: ms, status: status, at: report["amendedAt"] ?? report["statusAt"] ?? "",
        scope: hasVersions ? .report : .observations, observations: pieces.map(\.1))
    }
  }
}
