internal import DocumentKit

/// The rejected instances of a study. A rejection holds until the image set of its note is deleted.
struct Rejections {
  private static let rowsPerCommit = 50

  let index: ImageIndex
  let study: StudyPlace

  private var catalogue: DocumentCatalogue { index.catalogue }

  /// It removes the row of a deleted note, because that row would fail the instance's commit.
  func contains(_ name: String) async throws -> Bool {
    guard let row = try await catalogue.get(name, in: study.rejections) else { return false }
    if try await index.series(at: row.value) != nil { return true }
    _ = try await catalogue.commit([row.removal], usesToken: false)
    return false
  }

  /// First it bars the instances, and then it hides those that are there. So none slips in between.
  func add(_ uids: Set<String>, by note: SeriesPlace) async throws {
    let names = Set(uids.map(InstanceRecord.name))
    try await bar(names, by: note)
    for series in try await index.imageSets(of: study) where series.value.instanceCount > 0 {
      var found: [String] = []
      for try await row in index.instances(of: series.value.place) where names.contains(row.name) {
        found.append(row.name)
      }
      for start in stride(from: 0, to: found.count, by: SeriesChange.instancesMax) {
        try await hide(found[start...].prefix(SeriesChange.instancesMax), in: series.value.place)
      }
    }
  }

  /// For an image set that is deleted.
  func removeAll(by note: SeriesPlace) async throws {
    try await catalogue.visit(study.rejections) { row in
      if row.value.imageSet == note.imageSet { _ = try await catalogue.commit([row.removal], usesToken: false) }
    }
  }

  private func bar(_ names: Set<String>, by note: SeriesPlace) async throws {
    try await DocumentCatalogue.retrying {
      let known = Dictionary(uniqueKeysWithValues: try await catalogue.all(study.rejections).map { ($0.name, $0) })
      let changes = names.sorted().filter { known[$0]?.value.imageSet != note.imageSet }.map {
        study.rejections.row($0, note.pointer).replacing(known[$0])
      }
      for start in stride(from: 0, to: changes.count, by: Self.rowsPerCommit) {
        let batch = Array(changes[start...].prefix(Self.rowsPerCommit))
        guard try await catalogue.commit(batch, usesToken: false) else { return false }
      }
      return true
    }
  }

  private func hide(_ names: ArraySlice<String>, in place: SeriesPlace) async throws {
    try await DocumentCatalogue.retrying {
      var rows: [InstanceRow] = []
      for name in names {
        if let row = try await index.instance(named: name, of: place) { rows.append(row) }
      }
      guard !rows.isEmpty, let series = try await index.series(at: place) else { return true }
      var change = SeriesChange(series)
      change.beginVersion()
      for row in rows {
        change.keep(row)
        change.remove(row)
      }
      return try await catalogue.commit(change.finished().changes, usesToken: false)
    }
  }
}
