internal import HL7
internal import Items

/// What a billing system sends in FT1 segments.
extension OrderBill {
  /// - Parameter content: with its posting, and with the order's code and day where the segment has none.
  /// - Returns: a warning, if the ledger has it already.
  func post(_ segment: ChargeSegment, _ content: ChargeCopy) async throws -> String? {
    if try await isRepeat(segment, content) { return "it was already billed" }
    switch segment.kind {
    case .charge where order.orderStatus == .cancelled:
      let cause = "\(content.posting ?? "") \(content.summary)"
      try await doubts.raise(.heldCharge, detail: content.summary, cause: cause)?.heldCharge = content
    case .charge: try await charge(content, isExamination: segment.isExamination(order.procedureCode))
    case .credit:
      if try await adoptCredit(content) { return "it was already credited" }
      try await addPosted(content)
      try await reviewSendersCredit()
    case .payment, .adjustment: try await addSettlement(segment, content)
    }
    return nil
  }

  /// For a posting that no id tells from others. Equal ones of one message are meant.
  func doubtIfRepeated(_ content: ChargeCopy) async throws {
    let posted = try await entries().filter { posting(of: $0) != nil }
    guard let added = posted.first(where: { $0.isNew && $0.posting == content.posting }) else { return }
    var seen = copy(of: added)
    let isRepeated = posted.contains {
      !$0.isNew && seen.isSame(as: $0) && $0.paidAmount == added.paidAmount && $0.serviceDate == added.serviceDate
    }
    seen.amount = added.paidAmount?.description ?? seen.amount
    if isRepeated { try await doubts.raise(.sentTwice, detail: seen.summary, cause: added.id) }
  }

  /// A person bills a charge that came for a cancelled order.
  func release(_ held: ChargeCopy?) async throws {
    guard let held, !order.postings.contains(where: { $0.posting == held.posting }) else { return }
    // If the order comes back, this charge stands for Gantry's own.
    order.creditedCharges.removeAll { $0.posting == nil && $0.procedureCode == held.procedureCode }
    let isBack = order.orderStatus != .cancelled && held.procedureCode == order.procedureCode && held.modifiers == nil
    try await charge(held, isExamination: isBack)
  }

  private func isRepeat(_ segment: ChargeSegment, _ content: ChargeCopy) async throws -> Bool {
    let known = try await entries().filter { posting(of: $0) == content.posting }
    guard let first = known.first else {
      // Its entry has stayed with another patient.
      if order.postings.contains(where: { $0.posting == content.posting }) { throw segment.wasCredited }
      return false
    }
    let amount = first.entryKind == .payment ? first.paidAmount : first.chargeAmount.flatMap(Money.init)
    if segment.kind == .charge, amount?.cents != 0, try await !openEntries().contains(where: known.contains) {
      throw segment.wasCredited
    }
    guard amount.map({ abs($0.cents) }) == segment.amount.cents else { throw segment.hasOtherAmount }
    return true
  }

  /// A sender's charge for a service that Gantry has billed takes that entry's place.
  private func charge(_ content: ChargeCopy, isExamination: Bool) async throws {
    let contrast = try await entry(for: .contrast)
    guard isExamination || (contrast.exists && contrast.procedureCode == content.procedureCode) else {
      try await addPosted(content)
      if content.procedureCode == order.placedCode, order.placedCode != order.procedureCode { try await doubt(content) }
      return
    }
    let service: Service = isExamination ? .examination : .contrast
    let present = try await entry(for: service)
    let isOpen = try await isOpen(present)
    if isOpen, posting(of: present) != nil {
      try await addPosted(content)
      let isOtherSide = Set([present.modifiers, content.modifiers]) == ["LT", "RT"]
      if !isOtherSide { try await doubt(content) }
      return
    }
    // The service may be free, or its sender may price it later.
    if content.number?.isZero == true {
      try await addPosted(content)
      let hasPrice = (Money(order.charge ?? "")?.cents ?? 0) > 0
      if isOpen || hasPrice { try await doubt(content) }
      return
    }
    var standsForOwn = posting(of: present) == nil && content.isSame(as: present)
    if standsForOwn, !isOpen { standsForOwn = try await wasOvertakenByCredit(content) }
    if standsForOwn {
      link(content, to: present)
    } else {
      try await clear(service)
      use(try await addPosted(content).id, for: service)
    }
    if isExamination { try await noteExaminationCharged() }
  }

  /// Whether its sender has credited the charge in a later message, which has arrived first.
  private func wasOvertakenByCredit(_ content: ChargeCopy) async throws -> Bool {
    let own = order.postings.filter { $0.sender == content.sender }.map(\.transactionId)
    return try await entries().contains {
      own.contains($0.id) && content.hasService(of: $0) && $0.chargeAmount == content.number.map(-)
        && $0.createdAt ?? "" > time.iso
    }
  }

  private func doubt(_ content: ChargeCopy) async throws {
    try await doubts.raise(.billedOtherwise, detail: content.summary, cause: content.posting)
  }

  /// A sender's credit may leave one charge for the examination, or none. That settles what was billed otherwise.
  private func reviewSendersCredit() async throws {
    let open = try await openEntries().filter {
      $0.entryKind == nil && $0.modifiers.map(ChargeSegment.isSeparate) != true
    }
    let present = try await entry(for: .examination)
    let rivals = open.filter { $0 == present || [order.procedureCode, order.placedCode].contains($0.procedureCode) }
    guard rivals.count <= 1, rivals.allSatisfy({ $0.procedureCode == order.procedureCode }) else { return }
    if let remaining = rivals.first { use(remaining.id, for: .examination) }
    try await doubts.close(.billedOtherwise)
  }

  /// Lets a sender's credit stand for one that Gantry has written, so that nothing is credited twice.
  private func adoptCredit(_ content: ChargeCopy) async throws -> Bool {
    let own = try await entries().filter {
      $0.credits != nil && posting(of: $0) == nil && $0.chargeAmount == content.number
    }
    let namesOpenCharge = try await openEntries().contains { $0.procedureCode == content.procedureCode }
    let sameCode = own.first { $0.procedureCode == content.procedureCode }
    guard let credit = sameCode ?? (namesOpenCharge ? nil : own.first) else { return false }
    link(content, to: credit)
    // If the order comes back, Gantry bills only the examination anew, and as its own.
    let isExamination = order.examinationCharge == Self.id("again", for: credit.credits ?? "")
    order.creditedCharges = order.creditedCharges.compactMap { charge in
      guard charge.transactionId == credit.credits, charge.posting != nil else { return charge }
      var own = charge
      own.posting = nil
      return isExamination ? own : nil
    }
    return true
  }

  /// Systems differ in the sign of a payment or an adjustment. So the order's first one sets it, and the other sign undoes.
  private func addSettlement(_ segment: ChargeSegment, _ sent: ChargeCopy) async throws {
    let kind: PostingKind = segment.kind == .payment ? .payment : .adjustment
    let earlier = try await entries().filter { $0.entryKind == kind && $0.credits == nil }
    let isReversal = earlier.first.map { $0.wasSentNegative != ($0.isReversal != segment.isNegative) } ?? false
    let amount = isReversal ? -segment.amount : segment.amount
    var content = sent
    content.entryKind = kind.rawValue
    content.amount = kind == .payment ? "0" : (-amount).description
    let entry = try await addPosted(content)
    entry.wasSentNegative = segment.isNegative
    if kind == .payment { entry[segment.isFromInsurer ? \.insuranceAmount : \.patientResponsibility] = amount.number }
  }

  @discardableResult
  private func addPosted(_ content: ChargeCopy) async throws -> Charge {
    let entry = try await add(content, as: Self.id(content.posting ?? "", for: order.patientID))
    link(content, to: entry)
    return entry
  }

  private func link(_ content: ChargeCopy, to entry: Charge) {
    order.postings.append(
      PostingLink([\.posting: content.posting, \.transactionId: entry.id, \.sender: content.sender]))
  }
}

extension Charge {
  /// Of a payment. Negative for a refund.
  var paidAmount: Money? { (self.insuranceAmount ?? self.patientResponsibility).flatMap(Money.init) }

  /// Whether it is a refund, or takes an adjustment back.
  fileprivate var isReversal: Bool {
    self.entryKind == .payment ? paidAmount?.cents ?? 0 < 0 : self.chargeAmount?.isNegative == false
  }
}
