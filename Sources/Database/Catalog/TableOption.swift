/// A setting of a table whose bytes belong to the feature that uses it. The raw values are stored.
public enum TableOption: UInt8, CaseIterable, Sendable {
  case strongRegions = 1
  case kinesis = 2
  case contributorInsights = 3
  case autoScaling = 4
  case disassociation = 5
  case streamTags = 9
  case replicaOverrides = 10
  case settingsReplication = 11
}
