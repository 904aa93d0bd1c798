internal import HL7
internal import Items

/// The ledger's entries for one order. They are only added to: a credit takes one back.
struct OrderBill {
  /// What Gantry bills by itself. The order names the entry that stands for each. A sender's charge may take that place.
  enum Service: CaseIterable {
    case examination, contrast
  }

  let order: Order
  let set: WorkingSet
  let time: HL7Time

  var doubts: DoubtHolder<OrderSchema> { self.set.doubts(of: order) }

  /// Brings the bill and its doubts in line with the order. It reads the chart only if something is to be done.
  func update() async throws {
    if order.orderStatus == .cancelled {
      // What lacked a price is due again if the order comes back.
      if order.doubtKinds.contains(.noPrice) { order.billedFor = BillBasis() }
      if order.doubtKinds.contains(.unpricedContrast) { order.contrastBilledFor = nil }
      for kind in [DoubtKind.noPrice, .unpricedContrast] { try await doubts.close(kind) }
    } else {
      if order.serviceDate != nil {
        try await billAgain()
        try await updateExamination()
      }
      try await updateContrast()
    }
    try await reviewBalance()
  }

  /// They are no part of the transaction.
  func entries() async throws -> [Charge] {
    let items = try await set.look(atChartOf: order.patientID, filter: Charge.with(\.chargeAmount))
    return items.all(Charge.self).filter { $0.orderId == order.orderId && $0.chargeAmount != nil }
  }

  /// The entries that no other one has undone. Their sum is that of all entries.
  func openEntries() async throws -> [Charge] {
    let all = try await entries()
    let credited = Set(all.compactMap(\.credits)).intersection(all.map(\.id))
    var open: [Charge] = []
    for entry in all where !credited.contains(entry.id) && !credited.contains(entry.credits ?? "") {
      let opposite = open.firstIndex {
        $0.chargeAmount.map(-) == entry.chargeAmount && copy(of: $0).hasService(of: entry)
      }
      if let opposite { open.remove(at: opposite) } else { open.append(entry) }
    }
    return open.filter { $0.chargeAmount?.isZero == false }
  }

  func isOpen(_ entry: Charge) async throws -> Bool { entry.exists ? try await openEntries().contains(entry) : false }

  /// The entry that stands for a service. It may be absent, or credited.
  func entry(for service: Service) async throws -> Charge {
    let id =
      switch service {
      case .examination: order.examinationCharge ?? Order.chargeID(for: order.id)
      case .contrast: order.contrastCharge ?? Self.id("contrast", for: order.id)
      }
    return Charge(try await set.look(at: Charge.key(id, of: order.patientID)))
  }

  func use(_ id: String, for service: Service) {
    order[service == .examination ? \.examinationCharge : \.contrastCharge] = id
  }

  /// The FT1 segment that the entry comes from or stands for. Nil if it is Gantry's own.
  func posting(of entry: Charge) -> String? {
    entry.posting ?? order.postings.first { $0.transactionId == entry.id }?.posting
  }

  func copy(of entry: Charge) -> ChargeCopy {
    ChargeCopy([
      \.transactionId: entry.id, \.entryKind: entry.entryKind?.rawValue, \.amount: entry.chargeAmount?.description,
      \.procedureCode: entry.procedureCode, \.modifiers: entry.modifiers, \.serviceDate: entry.serviceDate,
      \.posting: posting(of: entry),
    ])
  }

  /// The one place that writes an amount.
  @discardableResult
  func add(_ content: ChargeCopy, as id: String) async throws -> Charge {
    let entry = try await set.entity(Charge.self, id, of: order.patientID, at: time)
    guard entry.chargeAmount == nil else {
      throw HL7Fault(.duplicateKey, at: HL7Place("FT1"), "the ledger has an entry with this id already")
    }
    entry.transactionId = id
    entry.orderId = order.orderId ?? order.id
    entry.encounterId = order.encounterId
    entry.entryKind = content.entryKind.flatMap(PostingKind.init)
    entry.chargeAmount = content.number
    entry.procedureCode = content.procedureCode
    entry.modifiers = content.modifiers
    entry.serviceDate = content.serviceDate
    entry.posting = content.posting
    entry.paymentStatus =
      switch entry.entryKind {
      case nil: PaymentStatus.pending
      case .payment: PaymentStatus.paid
      case .adjustment: PaymentStatus.adjusted
      }
    order.billChanges += 1
    return entry
  }

  func credit(_ entry: Charge) async throws {
    // Nobody has seen an entry of this very transaction.
    guard !entry.isNew else { return entry.delete() }
    var content = copy(of: entry)
    content.amount = entry.chargeAmount.map(-)?.description
    content.posting = nil
    try await add(content, as: Self.id("credit", for: entry.id)).credits = entry.id
  }

  /// Credits the service's entry if that is open, and gives the service a new id. The id is the key of the mirror's ledger.
  func clear(_ service: Service) async throws {
    let entry = try await entry(for: service)
    guard entry.exists else { return }
    if try await isOpen(entry) { try await credit(entry) }
    use(Self.id("again", for: entry.id), for: service)
  }

  /// Brings the charges to zero. Payments stay. The order remembers the charges, for ``billAgain()``.
  func creditAll() async throws {
    order.billedFor = billedBasis
    let open = try await openEntries()
    order.creditedCharges += open.map(copy(of:))
    for service in Service.allCases { try await clear(service) }
    for entry in try await openEntries() { try await credit(entry) }
  }

  func billAgain() async throws {
    for content in order.creditedCharges {
      try await add(content, as: Self.id("again", for: content.transactionId ?? ""))
    }
    order.creditedCharges = []
  }

  static func id(_ purpose: String, for subject: String) -> String { "t-\(RecordKey.digest([purpose, subject]))" }
}
