/// Applies a list of erasures to a table that may show any earlier time. Every step may be repeated.
package struct RepeatedErasures: Sendable {
  /// What other stores may have of the patients, although the table no longer leads to it.
  package struct Leftovers: Sendable {
    package var survey = ErasureSurvey()
    /// For the id of each study, the start of its erasure.
    package var studies: [String: String] = [:]
  }

  private let entries: [ErasureEntry]
  private let table: RecordTable

  package init(_ entries: [ErasureEntry], in table: RecordTable) {
    self.entries = entries
    self.table = table
  }

  /// Begins an erasure for each listed chart that is back. Before their merge, one patient's charts were several patients.
  ///
  /// - Returns: all erasures that are unfinished now.
  @discardableResult package func begin() async throws -> [PatientErasure] {
    for entry in entries { try await begin(entry) }
    return try await ErasureLookup(table).unfinished()
  }

  /// Call it when no erasure is unfinished.
  package func leftovers() async throws -> Leftovers {
    var found = Leftovers()
    for entry in entries {
      let charts = try await erasedCharts(of: entry)
      found.survey.charts.formUnion(charts)
      if charts.count == entry.charts.count { found.survey.files.formUnion(entry.files) }
      for id in entry.studies {
        let study = ImagingStudy(try await table.get(ImagingStudy.key(id)))
        if !study.exists { found.survey.studyIDs.insert(id) }
        if study.leadsTo == nil { found.studies[id] = max(found.studies[id] ?? "", entry.startedAt) }
      }
      for id in entry.messages where try await !table.get(KeptMessage.key(id)).exists {
        found.survey.messageIDs.insert(id)
      }
    }
    return found
  }

  private func begin(_ entry: ErasureEntry) async throws {
    let strays = try await strays(of: entry)
    for chart in try await erasedCharts(of: entry) {
      // Its survivor's erasure takes it.
      if try await Patient(table.get(Patient.key(chart))).mergedInto != nil { continue }
      let erasure = PatientErasure(of: chart, in: table)
      let isBack = try await !table.page(of: RecordKey.partition(of: chart), limit: 1).items.isEmpty
      if isBack || !strays.isEmpty {
        try await erasure.begin(at: entry.startedAt, adding: strays)
      } else if try await !table.get(ErasedChart.key(chart)).exists {
        // A new patient would get this id, and the next restore would take it for the erased one.
        try await erasure.mark(chart, erasedWith: entry.patient, charts: Set(entry.charts))
      }
    }
  }

  /// A table that was made anew has no ``ErasedChart``, so it may have given an id to a new patient.
  private func erasedCharts(of entry: ErasureEntry) async throws -> [String] {
    var charts: [String] = []
    for chart in entry.charts {
      let createdAt = Patient(try await table.get(Patient.key(chart))).createdAt ?? ""
      if createdAt <= entry.createdBy { charts.append(chart) }
    }
    return charts
  }

  /// Studies and kept messages may have come before the profile that tells whose they are.
  private func strays(of entry: ErasureEntry) async throws -> PatientErasure.Strays {
    var strays = PatientErasure.Strays()
    for id in entry.studies {
      let study = ImagingStudy(try await table.get(ImagingStudy.key(id)))
      let isUnclaimed = study.exists && study.leadsTo == nil
      if isUnclaimed, study.createdAt ?? "" <= entry.startedAt { strays.studies.append(id) }
    }
    for id in entry.messages {
      let message = KeptItem(try await table.get(KeptMessage.key(id)))
      if message.exists, message.receivedAt ?? "" <= entry.startedAt { strays.messages.append(id) }
    }
    return strays
  }
}

extension RecordTable {
  /// Whether a gateway has written here, or the first page has a chart.
  package func looksLikeDepartment() async throws -> Bool {
    guard try await hasFittingKeys() else { return false }
    if try await get(ProfileSurvey.mark).exists { return true }
    return try await page(of: nil).items.contains { $0.key.patient != nil }
  }
}
