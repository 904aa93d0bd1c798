internal import FHIRKit
internal import FHIRModel
internal import FHIRStore
internal import Items
internal import Records

/// Reads charts, and makes their resources equal to them in one commit. Clients' resources are updated afterwards.
struct ChartWriter {
  /// A group, and those of its patients that were asked for.
  private struct Reading {
    var patients: [String]
    let group: ChartGroup
    let owners: Set<String>
    let keys: Set<ResourceKey>

    init(_ group: ChartGroup, for patient: String) {
      self.group = group
      patients = [patient]
      owners = group.owners
      keys = Set(group.keys)
    }
  }

  let table: RecordTable
  let store: ResourceStore
  let backlog: ChartBacklog
  /// Nil for a command, which only reads the department's table.
  var allergies: AllergyCopier?

  /// Tells the backlog how each chart fared. Returns the numbers of the new versions.
  func show(_ patients: [String]) async throws -> [Int] {
    let view = try await store.view()
    let readings = try await read(patients, shownIn: view)
    do {
      let (done, written) = try await store.write { draft in
        try await draft.expect(readings.flatMap(\.keys))
        var valid: [Reading] = []
        for reading in readings where try await isReady(reading, after: view.count, in: draft) { valid.append(reading) }
        try await draft.replaceAll(draft.withCodes(valid.flatMap(\.group.wanted)))
        try await ClientResources.flagForLostVisits(in: draft, retired: valid.flatMap(\.group.retired))
        return valid
      }
      for reading in done { await finish(reading) }
      return written.values.map(\.number)
    } catch {
      for patient in readings.flatMap(\.patients) { backlog.postpone(patient, after: error) }
      return []
    }
  }

  /// This comes before the store's turn, so that users' writes do not wait for the department's table.
  private func read(_ patients: [String], shownIn view: ResourceView) async throws -> [Reading] {
    var readings: [Reading] = []
    var bytes = 0
    for patient in patients where bytes < ChartLimits.commitBytesMax {
      try Task.checkCancellation()
      if let place = readings.firstIndex(where: { $0.owners.contains(ChartItems.owner(of: patient)) }) {
        readings[place].patients.append(patient)
        continue
      }
      do {
        let group = try await ChartGroup(of: patient, in: table, shownIn: view, links: store.settings.links)
        var new = Reading(group, for: patient)
        new.patients += readings.filter { $0.owners.isSubset(of: new.owners) }.flatMap(\.patients)
        // The others that it contradicts stay in the backlog.
        readings = readings.filter { $0.owners.isDisjoint(with: new.owners) && $0.keys.isDisjoint(with: new.keys) }
        readings.append(new)
        bytes += JSONValue.array(new.group.wanted.flatMap(\.resources)).serialized.count
      } catch {
        backlog.postpone(patient, after: error)
      }
    }
    return readings
  }

  private func isReady(_ reading: Reading, after known: Int, in draft: WriteDraft) async throws -> Bool {
    var stored: [ResourceVersion] = []
    for owner in reading.owners { stored += try await draft.resources(ownedBy: owner) }
    let losesOrder = stored.contains { $0.key.type == "ServiceRequest" && !reading.keys.contains($0.key) }
    for key in reading.keys {
      if let version = try await draft.latest(key) { stored.append(version) }
    }
    // A version from after the start of our read may show a newer state than ours.
    if draft.view.hasErasure(after: known) || stored.contains(where: { $0.number > known }) { return false }
    // If the order has moved, its new chart takes the resources over meanwhile, and they are never missing.
    guard losesOrder, reading.patients.contains(where: backlog.isNew) else { return true }
    for patient in reading.patients { backlog.postpone(patient, after: ChartFamily.Unsettled()) }
    return false
  }

  private func finish(_ reading: Reading) async {
    do {
      for key in reading.group.retired + reading.group.moved {
        try await ClientResources(target: key, store: store).update()
      }
      for profile in reading.group.profiles { try await allergies?.update(profile) }
      backlog.finish(reading.patients)
    } catch {
      for patient in reading.patients { backlog.postpone(patient, after: error) }
    }
  }
}
