package import Dates
package import Items

/// One record of a DynamoDB stream.
package struct ReceivedRecord: Sendable {
  package enum Event: String, Sendable {
    case insert = "INSERT"
    case modify = "MODIFY"
    case remove = "REMOVE"
  }

  package var event: Event
  package var sequence: SequenceNumber
  package var keys: AttributeMap
  /// The images stay encoded: only the last new image of each item in a batch is needed as a whole.
  package let newItem: EncodedItem?
  package let oldItem: EncodedItem?
  /// The service calls it approximate.
  package var createdAt: Timestamp
  /// What is wrong with an image that cannot be read; the images are then nil.
  package var fault: String?
}

extension ReceivedRecord {
  package init(
    event: Event, sequence: SequenceNumber, keys: AttributeMap, newImage: AttributeMap? = nil,
    oldImage: AttributeMap? = nil, createdAt: Timestamp, fault: String? = nil
  ) {
    self.init(
      event: event, sequence: sequence, keys: keys, newItem: newImage.map { EncodedItem($0) },
      oldItem: oldImage.map { EncodedItem($0) }, createdAt: createdAt, fault: fault)
  }
}

/// One answer of `GetRecords`.
package struct RecordsPage: Sendable {
  package var records: [ReceivedRecord] = []
  /// Nil at the end of a closed shard.
  package var nextIterator: String?
  /// The size of the answer.
  package var bytes: Int = 0
}
