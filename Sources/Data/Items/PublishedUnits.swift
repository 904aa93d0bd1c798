/// The capacity units a second that Amazon publishes for DynamoDB (Developer Guide).
package struct PublishedUnits: Sendable {
  package let read: Double
  package let write: Double

  /// What one partition serves (*Best practices for designing and using partition keys*).
  package static let partition = PublishedUnits(read: 3_000, write: 1_000)
  /// What every table on demand is ready for (*On-demand capacity mode*).
  package static let newTable = PublishedUnits(read: 12_000, write: 4_000)

  package func units(isWrite: Bool) -> Double { isWrite ? write : read }
}
