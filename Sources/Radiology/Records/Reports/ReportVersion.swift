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

  /// Orders the versions. See ``place(after:)``.
  var ms: Int
  /// The message's time, if that is earlier.
  var sentMs: Int?
  var status: ReportStatus
  /// When it was written or signed.
  var at: String
  var scope: Scope = .observations
  var observations: [Observation] = []
  /// TXA-12.
  var document: String?
  /// Nil if it was made from a report's item.
  var source: String?
  /// Nil unless it corrects a text or adds to one. Then the number of the document that it replaces, or ``anyDocument``.
  var revises: String?
  var sharing: SharedText.Use?

  static let anyDocument = "*"

  /// Whether it is a signed text that corrections build on.
  var isOriginal: Bool {
    let isFirstSignature = isInherited ? status.isSigned : status == .final
    return isFirstSignature && revises == nil && !isWithdrawal
  }

  /// Whether it holds the text that an earlier release or another application left in the report's item.
  var isInherited: Bool { source == nil }

  /// Gives a new version its time among the others. Its sender's own order counts first, and then the arrival.
  ///
  /// An unsigned version does not pass a signed one of another sender: its status says that it is the older one.
  mutating func place(after earlier: [ReportVersion]) {
    let sent = ms
    let own = earlier.filter { $0.source == source }
    let ownEarlier = own.filter { $0.sentMs ?? $0.ms <= sent }
    let others = earlier.filter { $0.source != source && !$0.isInherited }
    let passed = others.filter { ownEarlier.count == own.count && (status.isSigned || !$0.status.isSigned) }
    guard let last = (ownEarlier + passed).map(\.ms).max(), last > sent else { return }
    sentMs = sent
    ms = ownEarlier.count == own.count ? last + 1 : last
  }

  /// Whether it takes back the whole report, with its addenda.
  var isWithdrawal: Bool { scope == .report && observations == [Observation(role: .addendum)] }
}

/// Texts go to the attributes that a report has, so that residency rules for those cover the versions too.
/// `observations` says how to cut them apart again.
extension ReportVersion {
  /// The versions of a report count from 1.
  static func id(_ number: Int, of report: String) -> String { "\(report)#\(String(1_000 + number).dropFirst())" }

  init?(_ item: VersionItem) {
    guard let status = item.versionStatus, let scope = item.replaces.flatMap(Scope.init) else { return nil }
    self.init(
      ms: item.messageMs, sentMs: item.sentMs > 0 ? item.sentMs : nil, status: status, at: item.statusAt ?? "",
      scope: scope,
      document: item.documentNumber, source: item.source, revises: item.revises,
      sharing: item.sharing.flatMap(SharedText.Use.init))
    var rests = [item.findingsText, item.impressionText].map { ArraySlice(($0 ?? "").utf8) }
    for entry in item.observations {
      guard let role = entry.role.flatMap(Observation.Role.init), let length = Int(entry.bytes ?? ""),
        (0...RecordLimits.keptBytesMax).contains(length)
      else { return nil }
      let side = role == .impression ? 1 : 0
      let text = String(decoding: rests[side].prefix(length), as: UTF8.self)
      if length > 0 { rests[side] = rests[side].dropFirst(length + 1) }
      observations.append(Observation(role: role, code: entry.code ?? "", part: entry.part ?? "", text: text))
    }
  }

  func write(to item: VersionItem) {
    item.versionStatus = status
    item.statusAt = at
    item.replaces = scope.rawValue
    item.documentNumber = document
    item.source = source
    item.revises = revises
    item.sharing = sharing?.rawValue
    item.messageMs = ms
    if let sentMs { item.sentMs = sentMs }
    item.findingsText = observations.filter { $0.role != .impression }.text
    item.impressionText = observations[.impression].text
    item.observations = observations.map {
      ObservationEntry([
        \.role: $0.role.rawValue, \.code: $0.code.isEmpty ? nil : $0.code, \.part: $0.part.isEmpty ? nil : $0.part,
        \.bytes: "\($0.text.utf8.count)",
      ])
    }
  }

  /// Versions for the text that an earlier release or another application left in a report.
  static func inherited(from report: Report) -> [ReportVersion] {
    let status = report.reportStatus ?? .draft
    let all = Array("\n\(report.findingsText ?? "")".utf8)
    let hasVersions = report.versionCount > 0
    let addenda = hasVersions ? 0 : max(0, report.addendumBytes)
    let texts = [all.dropLast(addenda), all.suffix(addenda)].map { String(decoding: $0.dropFirst(), as: UTF8.self) }
    let statusMs = report.timeMs(of: \.reportStatus)
    let pieces = [
      (report.timeMs(of: \.findingsText), Observation(role: .inherited, text: texts[0])),
      (report.timeMs(of: \.impressionText), Observation(role: .impression, text: report.impressionText ?? "")),
      (statusMs, Observation(role: .addendum, text: texts[1])),
    ].filter { hasVersions || !$1.text.isEmpty || ($1.isBody && $0 > 0) }
    // The pieces of an amended report have times of their own. A late correction may belong between them.
    var byTime = Dictionary(grouping: pieces) { status == .amended && !hasVersions ? $0.0 : statusMs }
    if byTime.isEmpty { byTime[statusMs] = [] }
    return byTime.sorted { $0.key < $1.key }.map { ms, pieces in
      ReportVersion(
        ms: ms, status: status, at: report.amendedAt ?? report.statusAt ?? "",
        scope: hasVersions ? .report : .observations, observations: pieces.map(\.1))
    }
  }
}
