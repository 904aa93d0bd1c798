/// Lets a message wake only the studies that wait for it.
///
/// A waiting study is counted on items that the message reads anyway: the accession number's, and patients' profiles. So
/// other messages pay nothing, and nobody goes through the review list.
enum StudyWaits {
  /// Each sort key names a partition of waiting studies.
  static let due = "IMAGING#DUE"
  private static let count = "waitingStudies"

  private static func partition(for key: RecordKey) -> String { "WAITING#\(RecordKey.digest([key.partition]))" }

  static func wake(in set: WorkingSet, by message: String) async throws {
    for item in set.items where item[number: count] > 0 {
      let call = try await set.item(RecordKey(due, partition(for: item.key)))
      (call["entityType"], call["message"]) = ("STUDIES_DUE", message)
    }
  }

  /// Replaces what the study waits for.
  static func wait(_ study: RecordItem, for keys: [RecordKey], in set: WorkingSet) async throws {
    let earlier = study[list: "awaited"].map { RecordKey($0["partition"] ?? "", $0["sort"] ?? "") }
    for key in Set(earlier).symmetricDifference(keys) {
      let item = try await set.item(key)
      let waiter = try await set.item(RecordKey(partition(for: key), study["studyId"] ?? ""))
      if keys.contains(key) { waiter["entityType"] = "STUDY_WAITING" } else { waiter.delete() }
      item[number: count] += waiter.exists ? 1 : -1
      if item[number: count] <= 0 { item[count] = nil }
      if item.attributes.keys.allSatisfy({ $0 == "revision" }) { item.delete() }
    }
    study[list: "awaited"] = keys.map { ["partition": $0.partition, "sort": $0.sort] }
  }
}
