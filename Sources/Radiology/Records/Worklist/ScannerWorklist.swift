internal import HL7
internal import Items
internal import Tables
package import TimeZones

/// Finds the orders that wait for a scanner. The indexes lag, so they only name orders, and the charts are read again.
package struct ScannerWorklist: Sendable {
  /// It narrows what is read. Orders outside it may be found too.
  package struct Scope: Sendable {
    package var modality: String?
    /// `YYYYMMDD`.
    package var firstDay: String?
    package var lastDay: String?

    package init() {}
  }

  private static let dayMs = 86_400_000
  /// The index by modality keeps finished orders. For a longer past, the open orders are fewer.
  private static let pastDaysMax = 31
  /// An order and its patient are two keys of a batch.
  private static let pageItemsMax = TableClient.batchKeysMax / 2

  private let table: RecordTable
  private let zone: HL7Zone

  package init(_ table: RecordTable, zone: TimeZoneRules?) {
    self.table = table
    self.zone = zone.map { HL7Zone($0) } ?? .utc
  }

  /// - Parameter mayFit: saves the reads for an order that is not wanted.
  /// - Parameter take: returns whether it wants more.
  /// - Returns: false if it has stopped before the end.
  package func visit(
    _ scope: Scope, where mayFit: (ScheduledStep) -> Bool, _ take: (ScheduledStep, PresentPatient) -> Bool
  ) async throws -> Bool {
    guard let client = table.client.map({ TableClient(table.name, $0) }) else { return true }
    var seen: Set<String> = []
    var examined = 0
    let now = HL7Time.now
    let indexes = try await OrderIndexes(of: table.name, at: client.client, for: .scanner)
    for read in reads(scope, in: indexes) {
      var start: AttributeMap?
      repeat {
        let page = try await client.page(read, after: start)
        start = page.next
        examined += page.items.count
        guard examined <= RecordLimits.worklistOrdersMax else { return false }
        let listed = page.items.compactMap { Order(ofKind: RecordItem($0)) }
        let wanted = listed.filter { ScheduledStep($0, in: zone, at: now).map(mayFit) == true }
        for (step, patient) in try await present(wanted.map(\.key), at: now)
        where seen.insert(step.id + patient.id).inserted {
          guard take(step, patient) else { return false }
        }
      } while start != nil
    }
    return true
  }

  /// The orders that still wait, as their charts have them now.
  func present(_ keys: [RecordKey], at now: HL7Time = .now) async throws -> [(
    step: ScheduledStep, patient: PresentPatient
  )] {
    var found: [(step: ScheduledStep, patient: PresentPatient)] = []
    for start in stride(from: 0, to: keys.count, by: Self.pageItemsMax) {
      let some = keys[start...].prefix(Self.pageItemsMax)
      let set = WorkingSet(table)
      set.expect(some.flatMap { [$0, Patient.key($0.patient ?? "")] })
      var visits: [RecordKey] = []
      for key in some {
        let order = Order(try await set.look(at: key))
        if let id = order.encounterId { visits.append(Encounter.key(id, of: order.patientID)) }
      }
      set.expect(visits)
      for key in some {
        var order = Order(try await set.look(at: key))
        var profile = Patient(try await set.look(at: Patient.key(order.patientID)))
        // A merge may be moving the order just now.
        for _ in 0..<RecordLimits.mergesInARowMax {
          guard let survivor = profile.mergedInto else { break }
          profile = Patient(try await set.look(at: Patient.key(survivor)))
          if !order.exists { order = Order(try await set.look(at: RecordKey(patient: survivor, key.sort))) }
        }
        let visit = try await encounter(of: order, survivor: profile, in: set)
        guard !profile.isBeingErased, let patient = PresentPatient(profile),
          let step = ScheduledStep(order, of: profile, during: visit, in: zone, at: now)
        else { continue }
        found.append((step, patient))
      }
    }
    return found
  }

  /// A merge moves a visit before its orders.
  private func encounter(of order: Order, survivor: Patient, in set: WorkingSet) async throws -> Encounter? {
    guard let id = order.encounterId else { return nil }
    let visit = Encounter(try await set.look(at: Encounter.key(id, of: order.patientID)))
    return visit.exists ? visit : Encounter(try await set.look(at: Encounter.key(id, of: survivor.patientID)))
  }

  private func reads(_ scope: Scope, in indexes: OrderIndexes) -> [TableRead] {
    let open = OrderState.allCases.filter(\.isOpen).map { Order.worklist(ofStatus: $0.rawValue) }
    // A day more at each end covers changes of the clocks, and orders that name only their day.
    let first = scope.firstDay.flatMap { HL7Time($0, in: zone) }.map { $0.ms - Self.dayMs }
    let last = scope.lastDay.flatMap { HL7Time($0, in: zone) }.map { $0.ms + 2 * Self.dayMs }
    guard let byModality = indexes.byModality, let modality = scope.modality, let first, first <= last ?? .max,
      min(last ?? .max, HL7Time.now.ms) - first <= Self.pastDaysMax * Self.dayMs
    else { return open.map { indexes.byStatus.read($0) } }
    let end = last.map { HL7Time(ms: $0).iso } ?? "9999"
    let times = HL7Time(ms: first).iso...end
    let timesOfWaiting = HL7Time(ms: first - ScheduledStep.carryOverMs).iso...end
    // The index by modality lacks the orders without an appointment.
    return OrderModality.codes(for: modality).map { byModality.read(Order.worklist(ofModality: $0), times) }
      + open.map { indexes.byStatus.read($0, timesOfWaiting) }
  }
}
