internal import Client
internal import Items
internal import OS

/// Keeps the department's table in step with the stored images. Any number of processes may do so at once.
package struct StudyRecorder: Sendable {
  private let table: RecordTable

  package init(_ table: RecordTable) { self.table = table }

  /// - Parameter read: gets the datastores that are known to have the study. It runs after the study's item was read, so a
  ///   report that is overtaken fails and reads again.
  package func record(_ uid: String, read: (_ datastores: [String]) async throws -> StoredStudy) async throws {
    var isWhole = false
    while !isWhole {
      try await table.changeStudy(RecordKey.digest([uid])) { change in
        let stored = try await read(change.study[list: "datastores"].compactMap { $0["id"] })
        let facts = try await changedFacts(stored, uid, change)
        if !stored.series.isEmpty {
          try await change.update(uid, from: stored)
        } else if facts.isEmpty {
          try await change.withdraw()
          change.study.delete()
        }
        let room = RecordLimits.transactionItemsMax - change.set.items.count
        try await change.commit(with: Array(facts.prefix(room)))
        isWhole = facts.count <= (stored.series.isEmpty ? 0 : room)
      }
    }
  }

  /// Tries the studies again that messages have woken. One failing study holds up no other.
  package func matchWoken() async throws {
    var failures: [any Error] = []
    try await table.forEach(in: StudyWaits.due) { call in
      let earlier = failures.count
      try await table.forEach(in: call.key.sort) { waiter in
        do { try await match(waiter.key.sort) } catch { failures.append(error) }
      }
      guard failures.count == earlier else { return }
      call.delete()
      // After a further message, the call stays for the next round.
      do { try await table.commit([call]) } catch let error as CallError where error.isRace {}
    }
    if let failure = failures.first { throw failure }
  }

  private func match(_ id: String) async throws {
    try await table.changeStudy(id) { change in
      try await change.match()
      try await change.commit()
    }
  }

  /// Facts name only their study. So any number of them follow a merge or an assignment without a write.
  private func changedFacts(_ stored: StoredStudy, _ uid: String, _ change: StudyChange) async throws -> [RecordItem] {
    let own = change.study.key
    var known: [String: RecordItem] = [:]
    if change.study.exists {
      try await table.forEach(in: own.partition) { if $0.key != own { known[$0.key.sort] = $0 } }
    }
    return Set(known.keys).union(stored.facts.keys).sorted().map { sort in
      let item = known[sort] ?? RecordItem(RecordKey(own.partition, sort), stored: nil)
      item.delete()
      guard let attributes = stored.facts[sort] else { return item }
      item.attributes = attributes
      item.attributes["revision"] = item.stored?["revision"]
      (item["entityType"], item["studyId"], item["dicomStudyUid"]) = (String(sort.prefix { $0 != "#" }), change.id, uid)
      return item
    }.filter(\.isChanged)
  }
}

extension RecordTable {
  /// Runs `body` again with fresh items if another writer or a merge came between.
  func changeStudy(_ id: String, _ body: (StudyChange) async throws -> Void) async throws {
    var obstacle = ""
    for attempt in 1...RecordLimits.studyAttemptsMax {
      do {
        return try await body(StudyChange(id, in: self))
      } catch is PatientMerge {
        obstacle = "a gateway must first finish a merge of its patient"
      } catch let error as CallError where error.isRace {
        obstacle = "others keep changing its items"
      }
      try await TaskTimer.sleep(for: .milliseconds(Int.random(in: 0...20 * attempt)))
    }
    throw CommandError("the study \(id) has to wait: \(obstacle)")
  }
}
