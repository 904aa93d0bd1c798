internal import Items
internal import Streams

/// A stream record in the form that Lambda gives to functions.
struct EventRecord: Sendable {
  let sequence: String
  let createdMs: Int
  let json: [UInt8]

  init(_ record: ShardRecord, stream: String) {
    sequence = record.sequence
    createdMs = record.createdMs
    // The Streams API writes these two names with capitals. Lambda does not.
    let identity: JSONValue? = record.json["userIdentity"].map {
      JSONValue(fields: ["type": $0["Type"], "principalId": $0["PrincipalId"]])
    }
    json = record.json.setting(["userIdentity": identity, "eventSourceARN": .text(stream)]).serialized
  }
}

/// Events, and what functions answer to them.
enum LambdaEvent {
  static func payload(of records: ArraySlice<EventRecord>) -> [UInt8] {
    var writer: JSONWriter = JSONWriter()
    writer.beginObject()
    writer.key("Records")
    writer.beginArray()
    for record in records { writer.rawValue(record.json) }
    writer.endArray()
    writer.endObject()
    return writer.bytes
  }

  /// The first records that fit into one event; one at least, if there is any.
  static func batch(of records: [EventRecord], size: Int) -> ArraySlice<EventRecord> {
    var bytes: Int = payload(of: []).count
    let fitting: ArraySlice<EventRecord> = records.prefix(size).prefix { (record: EventRecord) -> Bool in
      bytes += record.json.count + 1
      return bytes <= TriggerLimits.payloadBytesMax
    }
    return fitting.isEmpty ? records.prefix(1) : fitting
  }

  /// The place of the first record that `batchItemFailures` names; nil if none failed.
  /// An answer that cannot be understood fails the whole batch.
  static func firstFailure(in answer: [UInt8], among sequences: [String]) -> Int? {
    if answer.allSatisfy({ $0 <= UInt8(ascii: " ") }) { return nil }
    guard let json: JSONValue = try? JSONValue(parsing: answer) else { return 0 }
    guard let list: JSONValue = json["batchItemFailures"], list != .null else { return nil }
    guard let failures: [JSONValue] = list.elements else { return 0 }
    let named: Set<String> = Set(failures.map { $0["itemIdentifier"]?.text ?? "" })
    return named.isSubset(of: sequences) ? sequences.firstIndex(where: named.contains) : 0
  }

  static func namesFailures(_ answer: [UInt8]) -> Bool {
    (try? JSONValue(parsing: answer))?["batchItemFailures"]?.elements?.isEmpty == false
  }

  /// A random UUID.
  static func requestID() -> String {
    let digits: [String] = "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx".map {
      $0 == "x" ? String(Int.random(in: 0..<16), radix: 16) : String($0)
    }
    return digits.joined()
  }
}
