internal import Items

/// Makes a chart's entries from one FHIR datastore equal to the allergies that its clients have stored there.
///
/// The datastore is their truth, so an ended allergy leaves no entry behind. All other entries stay as they are.
package struct ClientAllergies {
  /// Returns the allergies of these patients, and whether those are all.
  package typealias Read = (_ patients: [String]) async throws -> (entries: [ClinicalEntry], areAll: Bool)

  /// No HL7 sender has this name, because theirs have an `@`.
  static let source = "FHIR"

  private let datastore: String

  /// - Parameter datastore: tells it from others that show the same table, so that none undoes the work of another.
  package init(of datastore: String) { self.datastore = datastore }

  package func areIn(_ profile: Patient) -> Bool { profile.allergyEntries.contains(where: isOwn) }

  /// Writes only a difference, and nothing for a patient who is unknown or being erased.
  ///
  /// - Parameter read: runs after the profile was read, so a merge or a newer copy makes the commit fail and start again.
  package func copy(to id: String, in table: RecordTable, from read: Read) async throws {
    try await table.changeStep { set in
      let patient = try await PatientIndex(set: set).follow(id).patient
      guard patient.exists, !patient.isBeingErased else { return }
      let merged = try await mergedProfiles(of: patient, in: set)
      // The survivor has them now. A copy in a retired profile would outlast the erasure of its resource.
      for old in merged where areIn(old) { replaceEntries(of: try await set.patient(old.patientID), by: []) }

      let stored = try await read(([patient] + merged).map(\.patientID))
      let (entries, isWhole) = bounded(stored.entries)
      replaceEntries(of: patient, by: entries)
      try await ContrastAllergy(of: patient, in: set).reviewChart(with: [])
      if isWhole, stored.areAll { return }
      UnstoredContent.add(ClinicalSubject.allergies.rawValue, to: patient)
      guard !patient.doubtKinds.contains(.incompleteList) else { return }
      try await set.doubts(of: patient).raise(.incompleteList, cause: "\(Self.source) \(stored.entries.count)")
    }
  }

  private func isOwn(_ entry: ClinicalEntry) -> Bool { entry.isFromFHIR && entry.datastore == datastore }

  private func mergedProfiles(of patient: Patient, in set: WorkingSet) async throws -> [Patient] {
    var profiles: [Patient] = []
    for id in patient.absorbed.compactMap(\.patientId) {
      profiles.append(Patient(try await set.look(at: Patient.key(id))))
    }
    // A new patient may have got the id of a deleted one.
    return profiles.filter { !$0.exists || $0.mergedInto != nil }
  }

  private func replaceEntries(of profile: Patient, by entries: [ClinicalEntry]) {
    guard Set(profile.allergyEntries.filter(isOwn)) != Set(entries) else { return }
    profile.allergyEntries = profile.allergyEntries.filter { !isOwn($0) } + entries
  }

  /// The entries as the chart keeps them, each once. They are not whole if a text was cut or an entry did not fit.
  private func bounded(_ stored: [ClinicalEntry]) -> (entries: [ClinicalEntry], isWhole: Bool) {
    var entries: [ClinicalEntry] = []
    var isWhole = true
    var room = RecordLimits.clientAllergiesBytesMax
    for var entry in stored {
      entry.source = Self.source
      entry.datastore = datastore
      entry.status = (NoKnownAllergy.isStated(by: entry) ? ClinicalStatus.noneKnown : .active).rawValue
      if Self.cutTexts(of: &entry) { isWhole = false }
      if entries.contains(entry) { continue }
      if entry.value.sizeBytes <= room {
        room -= entry.value.sizeBytes
        entries.append(entry)
      } else {
        isWhole = false
      }
    }
    return (entries, isWhole)
  }

  /// Returns whether one was too long.
  private static func cutTexts(of entry: inout ClinicalEntry) -> Bool {
    let whole = entry
    let members: [ClinicalEntry.Member] = [\.name, \.code, \.system, \.reactions]
    for member in members {
      guard let text = entry[dynamicMember: member]?.unicodeScalars, text.count > RecordLimits.clinicalTextLengthMax
      else { continue }
      entry[dynamicMember: member] = String(text.prefix(RecordLimits.clinicalTextLengthMax)) + "…"
    }
    return entry != whole
  }
}

extension ClinicalEntry {
  package var isFromFHIR: Bool { self.source == ClientAllergies.source }
}
