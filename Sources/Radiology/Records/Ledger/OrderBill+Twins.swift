internal import Items

/// Billing systems have codes of their own. So a sender's charge may be for what Gantry has billed under another code.
extension OrderBill {
  func reviewTwins() async throws {
    for service in Service.allCases {
      let twin = try await twin(of: service)
      let own = copy(of: try await entry(for: service)).summary
      try await doubts.keep(
        service == .examination ? .billedTwice : .contrastBilledTwice, while: twin != nil,
        detail: twin.map { "\(copy(of: $0).summary) beside \(own)" }, cause: twin?.id)
    }
  }

  /// A person says that the sender's charge is for this service.
  func waive(_ service: Service) async throws {
    guard let twin = try await twin(of: service) else { return }
    try await clear(service)
    use(twin.id, for: service)
  }

  /// The last such charge, while Gantry's own is open.
  private func twin(of service: Service) async throws -> Charge? {
    let own = try await entry(for: service)
    guard posting(of: own) == nil, try await isOpen(own) else { return nil }
    let other = try await entry(for: service == .examination ? .contrast : .examination)
    let rivals = try await openEntries().filter {
      let isAnother = service == .examination ? $0.isSupply : $0.procedureCode == order.procedureCode
      return $0.isPostedCharge && $0 != other && $0.procedureCode != own.procedureCode && !isAnother
    }
    let turns = order.postings.map(\.posting)
    return rivals.max { turns.firstIndex(of: $0.posting) ?? -1 < turns.firstIndex(of: $1.posting) ?? -1 }
  }
}

extension Charge {
  /// Without those whose modifiers make them a further service.
  fileprivate var isPostedCharge: Bool {
    self.posting != nil && self.entryKind == nil && self.chargeAmount?.isNegative == false
      && self.modifiers.map(ChargeSegment.isSeparate) != true
  }

  /// It has the HCPCS code of a supply or a drug.
  fileprivate var isSupply: Bool { self.procedureCode?.wholeMatch(of: /[AJQ]\d{4}/) != nil }
}
