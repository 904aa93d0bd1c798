package import Items
package import TimeZones

/// Gathers the dose and the contrast of one study. The order of instances does not matter, and neither do repeats.
package struct StudyFacts: Sendable {
  private let studyUID: String
  private let zone: TimeZoneRules?
  /// By event UID. A cumulative report repeats the events of the reports before it.
  private var events: [String: DoseEvent] = [:]
  private var disputedEvents: Set<String> = []
  private var agents: Set<ContrastAgent> = []

  package init(studyUID: String, zone: TimeZoneRules? = nil) {
    self.studyUID = studyUID
    self.zone = zone
  }

  package mutating func add(_ instance: DICOMSet) {
    agents.formUnion(ContrastAgent.all(in: instance))
    for event in DoseReport(instance)?.events(ofStudy: studyUID) ?? [] {
      let known = events[event.uid] ?? event
      if known.doses != event.doses { disputedEvents.insert(event.uid) }
      events[event.uid] = event.replaces(known) ? event : known
    }
  }

  /// The attributes of each irradiation event and of each faulty report, by an id that no other study has.
  package var doseItems: [String: [String: AttributeValue]] {
    events.values.reduce(into: [:]) { items, event in
      var event = event
      // The id of an event without a UID comes from the device's own time, so it is the same in every zone.
      event.start(at: event.started?.converted(to: zone))
      if disputedEvents.contains(event.uid) { event.problems.append("the event is reported with different doses") }
      items[DoseEvent.digest([studyUID, event.uid])] = event.attributes
    }
  }

  /// The attributes of the one proposed charge. Nil for a study without contrast.
  package var contrastItem: [String: AttributeValue]? { ContrastCharge(agents)?.attributes }
}
