/// What an order's report says now.
package typealias Report = Entity<ReportSchema>

package struct ReportSchema: ChartSchema, StatusSchema, ExaminationSchema, ReportTextSchema {
  package static let kind = ChartKind.report

  package let reportStatus = Attribute<ReportStatus?>("reportStatus")
  /// What a reader must know beside the text.
  package let reportNotice = TextAttribute("reportNotice")
  /// How many bytes at the end of the findings are addenda.
  package let addendumBytes = Attribute<Int>("addendumBytes")
  /// How many bytes at their beginning are background, such as the indication.
  package let backgroundBytes = Attribute<Int>("backgroundBytes")
  package let finalizedAt = TextAttribute("finalizedAt")
  package let amendedAt = TextAttribute("amendedAt")
  package let replacedDocument = TextAttribute("replacedDocument")
  package let versionCount = Attribute<Int>("versionCount")
  package let attachmentCount = Attribute<Int>("attachmentCount")

  package init() {}
}

extension Report {
  /// False also if the text was withdrawn.
  var hasText: Bool { self.findingsText ?? self.impressionText != nil }
  /// Its signed text was taken back, so the examination is unread again.
  package var isWithdrawn: Bool { self.reportStatus == .amended && self.versionCount > 1 && !hasText }
  package var isRead: Bool { self.reportStatus?.isSigned == true && !isWithdrawn }
}

/// A stored ``ReportVersion``.
package typealias VersionItem = Entity<VersionItemSchema>

package struct VersionItemSchema: ChartSchema, StatusSchema, ReportTextSchema, SentSchema {
  package static let kind = ChartKind.version

  package let versionOf = TextAttribute("versionOf")
  package let versionStatus = Attribute<ReportStatus?>("versionStatus")
  package let replaces = TextAttribute("replaces")
  package let revises = TextAttribute("revises")
  package let sharing = TextAttribute("sharing")
  /// Orders the versions. It is the message's time, unless the version had to follow one with a later time.
  package let messageMs = Attribute<Int>("messageMs")
  /// The message's time, if that differs.
  package let sentMs = Attribute<Int>("sentMs")
  /// How to cut the texts apart again.
  package let observations = Attribute<[ObservationEntry]>("observations")
  package let signedBy = TextAttribute("signedBy")
  package let signedAt = TextAttribute("signedAt")

  package init() {}
}

/// A report and its versions share these names, so that residency rules cover both.
package protocol ReportTextSchema: ItemSchema {}

extension ReportTextSchema {
  package var findingsText: TextAttribute { Attribute("findingsText") }
  package var impressionText: TextAttribute { Attribute("impressionText") }
  package var radiologistId: TextAttribute { Attribute("radiologistId") }
  package var radiologistName: TextAttribute { Attribute("radiologistName") }
  package var documentNumber: TextAttribute { Attribute("documentNumber") }
  /// A version has the procedure of its time, also if only the order named it.
  package var reportedCode: TextAttribute { Attribute("reportedCode") }
  package var reportedProcedure: TextAttribute { Attribute("reportedProcedure") }
}

/// Items that keep their sender.
package protocol SentSchema: ItemSchema {}

extension SentSchema {
  package var source: TextAttribute { Attribute("source") }
}

package typealias ObservationEntry = ListEntry<ObservationEntrySchema>

package struct ObservationEntrySchema: EntrySchema {
  package let role = TextAttribute("role")
  package let code = TextAttribute("code")
  package let part = TextAttribute("part")
  package let bytes = TextAttribute("bytes")

  package init() {}
}
