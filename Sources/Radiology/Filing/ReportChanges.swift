internal import Items
internal import Records
internal import Streams

/// Picks the stream records that may call for a PDF.
enum ReportChanges {
  /// Another application may write a report before its patient or its order.
  static func chart(of record: ShardRecord) -> String? {
    let key = RecordKey(record)
    if key.sort == RecordKey.profileSort, mayChangeDetails(record) { return key.partition }
    if key.sort.hasPrefix(ChartKind.document.sortPrefix), mayRequestPDF(record) { return key.partition }
    let kinds: [ChartKind] = record.json["eventName"]?.text == "INSERT" ? [.report, .order] : [.report]
    return kinds.contains { key.sort.hasPrefix($0.sortPrefix) } ? key.partition : nil
  }

  private static func mayRequestPDF(_ record: ShardRecord) -> Bool {
    guard let item = record.json["dynamodb"]?["NewImage"] else { return record.json["eventName"]?.text == "MODIFY" }
    return item.member(ChartDocument.name(\.sheetDigest))?["S"]?.text == FiledChart.lostDigest
  }

  /// Every message writes the profile, but few change what a PDF shows.
  private static func mayChangeDetails(_ record: ShardRecord) -> Bool {
    let change = record.json["dynamodb"]
    guard let old = change?["OldImage"], let new = change?["NewImage"] else { return true }
    let names = ReportSheet.patientDetails.map(\.name) + [Patient.name(\.openDoubts)]
    return names.contains { old.member($0) != new.member($0) }
  }
}
