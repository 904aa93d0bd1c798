/// A status into which an ``ErrorRule`` can put tables and replicas. The raw values are the service's.
public enum FailureState: String, CaseIterable, Sendable {
  case inaccessibleKey = "INACCESSIBLE_ENCRYPTION_CREDENTIALS"
  case archiving = "ARCHIVING"
  case archived = "ARCHIVED"
  case regionDisabled = "REGION_DISABLED"
  case replicationNotAuthorized = "REPLICATION_NOT_AUTHORIZED"
}

extension ErrorRule {
  public var state: FailureState? { FailureState(rawValue: error) }

  func checkState(_ section: SettingsSection) throws(SettingsError) {
    guard let state else { return }
    let keysOfCalls = ["operation", "keyPrefix", "calls", "attempts"]
    if let key = keysOfCalls.first(where: { section.has($0) }) ?? (share < 1 ? "share" : nil) {
      throw section.refusal(of: key, "cannot be used with \(error), which is a state of whole tables")
    }
    if state == .regionDisabled, region == nil { throw section.refusal(of: "region", "must be given for \(error)") }
  }
}
