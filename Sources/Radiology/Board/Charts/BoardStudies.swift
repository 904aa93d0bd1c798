internal import Items

/// What pages get of a chart's studies.
struct BoardStudies {
  let items: [JSONValue]

  var timeline: JSONValue {
    .array(
      items.map { study in
        JSONValue.object(
          study.picking(["studyId", "orderId", "studyDescription", "studyDate", "createdAt", "assignedAt"])
        )
        .setting(["series": .array(Self.series(of: study)), "seriesCount": .integer(Self.seriesCount(of: study))])
      })
  }

  /// The order's largest series, those with pixels first. Nil if it has no study.
  func card(of order: JSONValue) -> JSONValue? {
    func weight(_ series: JSONValue) -> Int { series["hasFrames"] == nil ? 0 : Int(series["count"]?.text ?? "") ?? 0 }
    let studies = items.filter { "ORDER#\($0.attributeText("orderId") ?? "")" == order.attributeText("SK") }
    if studies.isEmpty { return nil }
    let largest = studies.flatMap(Self.series).sorted { weight($0) > weight($1) }.prefix(BoardLimits.cardSeriesMax)
    return JSONValue(fields: [
      "series": .array(Array(largest)), "seriesCount": .integer(studies.map(Self.seriesCount).reduce(0, &+)),
    ])
  }

  static func reviewEntry(_ item: JSONValue) -> JSONValue {
    JSONValue.object(
      item.picking([
        "studyId", "createdAt", "recordNumber", "assigningAuthority", "lastName", "firstName", "dateOfBirth",
        "accessionNumber", "studyDescription", "modalities", "explanation",
      ]))
  }

  private static func seriesCount(of study: JSONValue) -> Int { Int(study["seriesCount"]?["N"]?.text ?? "") ?? 0 }

  private static func series(of study: JSONValue) -> [JSONValue] {
    (study.entries(of: "series", ["uid", "modality", "description", "count", "hasFrames"]).elements ?? []).map {
      $0.setting(["study": study["SK"]?["S"]])
    }
  }
}
