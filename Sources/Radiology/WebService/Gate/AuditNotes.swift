internal import Delegation

/// What the audit trail has still to learn of one request. A large request gets several entries.
struct AuditNotes {
  private var blank: AccessReport
  private var accesses: ArraySlice<DelegatedAccess> = []
  private var listed: ArraySlice<String> = []
  /// As bytes, because Swift takes two spellings of a letter as equal.
  private var known: Set<[UInt8]> = []
  /// It names the place of the listed keys.
  private var first: DelegatedAccess?
  private var isReported = false

  init(_ request: DelegatedRequest, _ verdict: AccessVerdict, isRefused: Bool) {
    blank = AccessReport(request)
    (blank.principal, blank.isRefused) = (verdict.principal, isRefused || !verdict.admitsCaller)
  }

  mutating func add(_ access: DelegatedAccess, isRefused: Bool) {
    var access = access
    access.isRefused = isRefused || blank.isRefused
    if isNew("\(access.isRefused) \(access.action) \(access.arn) \(access.key ?? "")") { accesses.append(access) }
    first = first ?? access
  }

  mutating func add(listed key: String) { if isNew("listed \(key)") { listed.append(key) } }

  mutating func nextReport(status: Int, error: String?) -> AccessReport? {
    if isReported, accesses.isEmpty, listed.isEmpty { return nil }
    let count = DelegatedOperation.accessesMax
    var report = blank
    report.request.accesses = accesses.isEmpty ? [first].compactMap(\.self) : Array(accesses.prefix(count))
    (report.listedKeys, report.status, report.error) = (Array(listed.prefix(count)), status, error)
    if status == 403, error != "InvalidObjectState" { report.isRefused = true }
    (accesses, listed, isReported) = (accesses.dropFirst(count), listed.dropFirst(count), true)
    return report
  }

  private mutating func isNew(_ note: String) -> Bool { known.insert(Array(note.utf8)).inserted }
}
