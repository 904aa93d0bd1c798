/// An order that has begun, under its accession number.
package typealias Study = Entity<StudySchema>

package struct StudySchema: ChartSchema, ExaminationSchema {
  package static let kind = ChartKind.study

  package let studyStatus = TextAttribute("studyStatus")

  package init() {}
}

/// The chart's copy of what is known of a study's stored images.
package typealias StudyImages = Entity<StudyImagesSchema>

package struct StudyImagesSchema: ChartSchema, ImagesSchema {
  package static let kind = ChartKind.images

  package init() {}
}

extension StudyImages {
  /// The orders that it serves. A prior has none.
  package var orderIDs: [String] { ([self.orderId] + self.furtherOrders.map { $0.orderId }).compactMap(\.self) }
}

/// Items that describe stored images.
package protocol ImagesSchema: ExaminationSchema {}

extension ImagesSchema {
  package var studyId: TextAttribute { Attribute("studyId") }
  package var studyDate: TextAttribute { Attribute("studyDate") }
  package var studyDescription: TextAttribute { Attribute("studyDescription") }
  /// With spaces between them.
  package var modalities: TextAttribute { Attribute("modalities") }
  package var seriesCount: Attribute<Int> { Attribute("seriesCount") }
  package var instanceCount: Attribute<Int> { Attribute("instanceCount") }
  package var series: Attribute<[SeriesEntry]> { Attribute("series") }
  /// Each with the count of instances that it once had.
  package var lostSeries: Attribute<[SeriesEntry]> { Attribute("lostSeries") }
  /// Says which thresholds its dose exceeds.
  package var doseAlert: TextAttribute { Attribute("doseAlert") }
  var contrastUse: Attribute<ContrastUse?> { Attribute("contrastUse") }
  /// When a person or a message gave it its order or its patient.
  package var assignedAt: TextAttribute { Attribute("assignedAt") }
  /// The orders that it serves beside its first one.
  package var furtherOrders: Attribute<[OrderLink]> { Attribute("furtherOrders") }
}

/// What a study's images say about contrast. The members are those of its item `CONTRAST`.
typealias ContrastUse = ListEntry<ContrastUseSchema>

struct ContrastUseSchema: EntrySchema {
  let agent = TextAttribute("agent")
  let agentCode = TextAttribute("agentCode")
  let volumeMl = TextAttribute("volumeMl")
  let reviewReason = TextAttribute("reviewReason")
}

extension ContrastUse {
  init(_ fact: RecordItem) {
    let schema = ContrastUseSchema()
    self.init([
      \.agent: fact.text(schema.agent), \.agentCode: fact.text(schema.agentCode),
      \.volumeMl: fact.printed(schema.volumeMl), \.reviewReason: fact.text(schema.reviewReason),
    ])
  }

  var summary: String {
    [self.agent ?? self.agentCode, self.volumeMl.map { "\($0) ml" }, self.reviewReason].compactMap(\.self)
      .joined(separator: ", ")
  }
}

package typealias OrderLink = ListEntry<OrderLinkSchema>

package struct OrderLinkSchema: EntrySchema {
  package let orderId = TextAttribute("orderId")
  /// The digest of the ``StudyRequest`` that brought it, if one did.
  let request = TextAttribute("request")

  package init() {}
}

extension StudyImages {
  /// Those that have its series, in the order of their ids.
  package var datastores: [String] { Set(self.series.compactMap { $0.datastore }).subtracting([""]).sorted() }
}

package typealias SeriesEntry = ListEntry<SeriesEntrySchema>

package struct SeriesEntrySchema: EntrySchema {
  package let uid = TextAttribute("uid")
  package let datastore = TextAttribute("datastore")
  package let modality = TextAttribute("modality")
  package let description = TextAttribute("description")
  package let count = TextAttribute("count")
  package let hasFrames = TextAttribute("hasFrames")

  package init() {}
}
