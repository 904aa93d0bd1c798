internal import FHIRModel
internal import FHIRStore
internal import Items
internal import OS
internal import Records

/// Reads charts, and makes their resources equal to them in one commit.
struct ChartWriter {
  typealias Wanted = [(owner: String, resources: [JSONValue])]

  /// The resources of a family, and those of its patients that were asked for.
  private struct Reading {
    var patients: [String]
    let wanted: Wanted

    var owners: Set<String> { Set(wanted.map(\.owner)) }
    var keys: [ResourceKey] { wanted.flatMap(\.resources).compactMap(ResourceKey.init(of:)) }
  }

  let table: RecordTable
  let store: ResourceStore
  let backlog: ChartBacklog

  /// Tells the backlog how each chart fared. Returns the numbers of the new versions.
  func show(_ patients: [String]) async throws -> [Int] {
    let known = try await store.view().count
    let readings = try await read(patients)
    do {
      let (done, written) = try await store.write { draft in
        try await draft.expect(readings.flatMap(\.keys))
        var valid: [Reading] = []
        for reading in readings where try await !isOvertaken(reading, after: known, in: draft) { valid.append(reading) }
        let wanted = valid.flatMap(\.wanted)
        try await draft.replaceAll(draft.withCodes(wanted))
        return valid.flatMap(\.patients)
      }
      backlog.finish(done)
      return written.values.map(\.number)
    } catch {
      for patient in readings.flatMap(\.patients) { backlog.postpone(patient, after: error) }
      return []
    }
  }

  /// This comes before the store's turn, so that users' writes do not wait for the department's table.
  private func read(_ patients: [String]) async throws -> [Reading] {
    var (readings, bytes) = ([Reading](), 0)
    for patient in patients where bytes < ChartLimits.commitBytesMax {
      try Task.checkCancellation()
      do {
        var new = Reading(patients: [patient], wanted: try await ChartFamily(of: patient, in: table).resources())
        let owners = new.owners
        new.patients += readings.filter { $0.owners.isSubset(of: owners) }.flatMap(\.patients)
        readings = readings.filter { $0.owners.isDisjoint(with: owners) } + [new]
        bytes += JSONValue.array(new.wanted.flatMap(\.resources)).serialized.count
      } catch {
        backlog.postpone(patient, after: error)
      }
    }
    return readings
  }

  /// A version from after the start of our read may show a newer state than ours.
  private func isOvertaken(_ reading: Reading, after known: Int, in draft: WriteDraft) async throws -> Bool {
    let owners = reading.owners
    var stored: [ResourceVersion] = []
    for owner in owners { stored += try await draft.resources(ownedBy: owner) }
    for key in reading.keys {
      if let version = try await draft.latest(key) { stored.append(version) }
    }
    if stored.contains(where: { $0.number > known }) { return true }
    let taken = stored.filter { !$0.isDeletion && !owners.contains($0.owner ?? "") }
    if taken.isEmpty { return false }
    backlog.add(taken.compactMap { ChartItems.patient(ofOwner: $0.owner) })
    throw CommandError("two charts have the same item of a merged patient; remove 'movedFrom' from one")
  }
}
