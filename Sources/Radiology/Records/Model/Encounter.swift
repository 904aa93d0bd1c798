/// A visit.
package typealias Encounter = Entity<EncounterSchema>

package struct EncounterSchema: ChartSchema, StatusSchema, PeriodSchema, VisitSchema {
  package static let kind = ChartKind.encounter

  package let encounterStatus = Attribute<EncounterStatus?>("encounterStatus")
  package let visitNumber = TextAttribute("visitNumber")
  package let visitAuthority = TextAttribute("visitAuthority")
  /// The class of the visit, such as `INPATIENT`.
  package let department = TextAttribute("department")
  package let attendingPhysician = TextAttribute("attendingPhysician")
  package let location = TextAttribute("location")
  package let priorLocation = TextAttribute("priorLocation")
  package let endedAt = TextAttribute("endedAt")

  package init() {}
}

/// Items that keep what PV1 says. An order has its own copy, because it may have no visit, or differ from it.
package protocol VisitSchema: ItemSchema {}

extension VisitSchema {
  package var referringPhysician: TextAttribute { Attribute("referringPhysician") }
  /// Codes of HL7 table 0009, with blanks between them. `B6` means pregnant.
  package var ambulatoryStatus: TextAttribute { Attribute("ambulatoryStatus") }
}

/// The raw values are stored.
package enum EncounterStatus: String, SingleContent, Sendable {
  case planned = "PLANNED"
  case open = "OPEN"
  case finished = "FINISHED"
  case cancelled = "CANCELLED"
}
