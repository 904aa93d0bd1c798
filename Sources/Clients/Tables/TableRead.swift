package import Items

/// A query or a scan.
package struct TableRead: Sendable {
  /// Nil for a scan.
  package var keyCondition: String?
  package var index: String?
  package var filter: String?
  package var projection: String?
  package var placeholders = Placeholders()
  /// A global index allows only false.
  package var isConsistent = true
  package var isDescending = false
  /// How many items a page examines at most.
  package var limit: Int?
  /// Of a parallel scan.
  package var segment: (number: Int, count: Int)?

  package static let scan = TableRead()

  /// - Parameter values: by their placeholders, such as `:p`.
  package static func query(_ keyCondition: String, _ values: KeyValuePairs<String, AttributeValue>) -> TableRead {
    var read = TableRead(keyCondition: keyCondition)
    for (slot, value) in values { read.placeholders.bind(slot, to: value) }
    return read
  }

  var operation: String { keyCondition == nil ? "Scan" : "Query" }

  func write(to request: inout JSONWriter) {
    if let index { request.member("IndexName", index) }
    if let keyCondition { request.member("KeyConditionExpression", keyCondition) }
    if let filter { request.member("FilterExpression", filter) }
    if let projection { request.member("ProjectionExpression", projection) }
    if isConsistent { request.member("ConsistentRead", true) }
    if isDescending { request.member("ScanIndexForward", false) }
    if let limit { request.member("Limit", limit) }
    if let segment {
      request.member("Segment", segment.number)
      request.member("TotalSegments", segment.count)
    }
    placeholders.write(to: &request)
  }
}

package struct ItemPage: Sendable {
  package var items: [AttributeMap]
  /// Where the next page begins; nil at the end.
  package var next: AttributeMap?
  /// False if the answer lacks `Items`. A caller that deletes must not take that for an empty page.
  package var hasItemList = true
}
