/// A visit.
package typealias Encounter = Entity<EncounterSchema>

package struct EncounterSchema: ChartSchema, StatusSchema, PeriodSchema {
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

/// The raw values are stored.
package enum EncounterStatus: String, SingleContent, Sendable {
  case planned = "PLANNED"
  case open = "OPEN"
  case finished = "FINISHED"
  case cancelled = "CANCELLED"
}
