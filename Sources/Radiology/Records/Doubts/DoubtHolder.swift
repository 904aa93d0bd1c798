internal import HL7

/// Opens and closes the doubts of one order or patient.
struct DoubtHolder<Schema: DoubtedSchema> {
  let holder: Entity<Schema>
  let set: WorkingSet

  /// Does nothing if the doubt is open, or if a person has settled it.
  ///
  /// - Parameter cause: tells it from other doubts of its kind. By default that is the detail.
  /// - Returns: the doubt, if it has opened now.
  @discardableResult
  func raise(_ kind: DoubtKind, detail: String? = nil, cause: String? = nil) async throws -> Doubt? {
    let id = id(kind, cause ?? detail)
    guard !holder.openDoubts.contains(where: { $0.id == id }) else { return nil }
    guard Doubt(try await set.look(at: Doubt.key(id, of: holder.patientID))).settledBy == nil else { return nil }
    let now = HL7Time.now
    let doubt = try await set.entity(Doubt.self, id, of: holder.patientID, at: now)
    doubt.doubtId = id
    doubt.doubtKind = kind
    doubt.explanation = kind.explanation
    doubt.doubtDetail = detail.map { String($0.prefix(RecordLimits.clinicalTextLengthMax)) }
    doubt.orderId = Schema.kind == .order ? holder.id : nil
    doubt.createdAt = now.iso
    doubt.settledAt = nil
    doubt.listKey = Doubt.list
    doubt.listPlace = "\(now.preciseISO)#\(id)"
    let isListed = holder.doubtKinds.contains(kind)
    if !isListed || holder.openDoubts.count < RecordLimits.linkedDoubtsMax {
      holder.openDoubts.append(DoubtLink([\.id: id, \.kind: kind.rawValue]))
    }
    return doubt
  }

  /// For a doubt that follows from the chart's state. It is open for as long as that state lasts.
  func keep(_ kind: DoubtKind, while isSo: Bool, detail: String? = nil, cause: String? = nil) async throws {
    try await close(kind, except: isSo ? id(kind, cause ?? detail) : nil)
    if isSo { try await raise(kind, detail: detail, cause: cause) }
  }

  /// Closes the doubts of a kind because their cause has gone.
  func close(_ kind: DoubtKind, except kept: String? = nil) async throws {
    for link in holder.openDoubts where link.kind == kind.rawValue && link.id != kept {
      try await settle(link.id ?? "", by: nil)
    }
  }

  /// - Parameter person: nil if the cause has gone.
  func settle(_ id: String, by person: String?) async throws {
    holder.openDoubts.removeAll { $0.id == id }
    let doubt = try await set.item(Doubt.self, id, of: holder.patientID)
    guard doubt.isOpen else { return }
    // Nobody has seen one that opened in this very transaction.
    guard !doubt.isNew else { return doubt.delete() }
    doubt.settledAt = HL7Time.now.preciseISO
    doubt.settledBy = person
    doubt.listKey = nil
    doubt.listPlace = nil
  }

  /// An order keeps its id in merges and moves, and so do its doubts.
  private func id(_ kind: DoubtKind, _ cause: String?) -> String {
    let owner = Schema.kind == .order ? holder.id : holder.patientID
    return "q-\(RecordKey.digest([owner, kind.rawValue, cause ?? ""]).prefix(RecordLimits.doubtIDLength))"
  }
}

extension WorkingSet {
  /// The holder must be a part of the transaction.
  func doubts<Schema: DoubtedSchema>(of holder: Entity<Schema>) -> DoubtHolder<Schema> {
    DoubtHolder(holder: holder, set: self)
  }

  /// The doubts that this transaction opens. One that only moves to another chart is not among them.
  var openedDoubts: [Doubt] {
    let doubts = items.compactMap { Doubt(ofKind: $0) }
    let known = Set(doubts.filter { $0.asRead?.isOpen == true }.map(\.id))
    return doubts.filter { $0.isOpen && !known.contains($0.id) }
  }
}
