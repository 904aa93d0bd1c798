internal import FHIRModel
internal import FHIRStore
internal import Items
internal import OS
internal import Records

/// Reads charts, and makes their resources equal to them in one commit.
struct ChartWriter {
  typealias Wanted = [(owner: String, resources: [JSONValue])]

  let table: RecordTable
  let store: ResourceStore
  let backlog: ChartBacklog

  /// Tells the backlog how each chart fared. Returns the numbers of the new versions.
  func show(_ patients: [String]) async throws -> [Int] {
    let known = try await store.view().count
    let (read, wanted) = try await read(patients)
    do {
      let (isDone, written) = try await store.write { draft in
        guard try await !isOvertaken(wanted, after: known, in: draft) else { return false }
        try await draft.replaceAll(draft.withCodes(wanted))
        return true
      }
      if isDone { backlog.finish(read) }
      return written.values.map(\.number)
    } catch {
      for patient in read { backlog.postpone(patient, after: error) }
      return []
    }
  }

  /// This comes before the store's turn, so that users' writes do not wait for the department's table.
  private func read(_ patients: [String]) async throws -> (patients: [String], wanted: Wanted) {
    var (read, wanted, bytes) = ([String](), Wanted(), 0)
    for patient in patients where bytes < ChartLimits.commitBytesMax {
      try Task.checkCancellation()
      do {
        let family = try await ChartFamily(of: patient, in: table).resources()
        wanted = wanted.filter { earlier in !family.contains { $0.owner == earlier.owner } } + family
        bytes += JSONValue.array(family.flatMap(\.resources)).serialized.count
        read.append(patient)
      } catch {
        backlog.postpone(patient, after: error)
      }
    }
    return (read, wanted)
  }

  /// A version from after the start of our read may show a newer state than ours.
  private func isOvertaken(_ wanted: Wanted, after known: Int, in draft: WriteDraft) async throws -> Bool {
    let (keys, owners) = (wanted.flatMap(\.resources).compactMap(ResourceKey.init(of:)), Set(wanted.map(\.owner)))
    var stored: [ResourceVersion] = []
    for owner in owners { stored += try await draft.resources(ownedBy: owner) }
    try await draft.expect(keys)
    for key in keys {
      if let version = try await draft.latest(key) { stored.append(version) }
    }
    if stored.contains(where: { $0.number > known }) { return true }
    let taken = stored.filter { !$0.isDeletion && !owners.contains($0.owner ?? "") }
    if taken.isEmpty { return false }
    backlog.add(taken.compactMap { ChartItems.patient(ofOwner: $0.owner) })
    throw CommandError("two charts have the same item of a merged patient; remove 'movedFrom' from one")
  }
}
