internal import HL7
internal import OS

/// Carries out what a person decides about a chart's doubt. The change and its audit entry are one transaction.
package struct DoubtSettlement: Sendable {
  package enum Action: Sendable {
    /// The chart is right as it is.
    case dismiss
    /// Does what ``DoubtKind/remedy`` says. An amount and a code stand in for the price list's.
    case apply(amount: String?, code: String?)
  }

  private let table: RecordTable
  private let person: String

  package init(_ table: RecordTable, by person: String) {
    self.table = table
    self.person = person
  }

  /// - Parameter key: of the doubt's item. A merge may have moved it since.
  /// - Throws: a `CommandError` that says what to do instead.
  package func settle(_ key: RecordKey, _ action: Action) async throws {
    try await table.changeStep { set in
      let patient = try await PatientIndex(set: set).follow(key.patient ?? "").patient
      let doubt = Doubt(try await set.item(RecordKey(patient: patient.patientID, key.sort)))
      guard doubt.isOpen, !patient.isBeingErased else {
        throw CommandError("this doubt is not open any more; gantry doubts lists those that are")
      }
      let word = if case .dismiss = action { "dismiss" } else { "apply" }
      try await set.noteDecision(word, of: doubt.id, kind: doubt.text(\.doubtKind) ?? "", by: person)
      guard let id = doubt.orderId else {
        guard case .dismiss = action else { throw Self.hasNoRemedy }
        return try await set.doubts(of: patient).settle(doubt.id, by: person)
      }
      let order = try await set.item(Order.self, id, of: patient.patientID)
      try await set.doubts(of: order).settle(doubt.id, by: person)
      if case .apply(let amount, let code) = action {
        try await apply(doubt, to: OrderBill(order: order, set: set, time: .now), amount: amount, code: code)
      }
      try await set.updateNotices(of: order)
    }
  }

  private static let hasNoRemedy = CommandError(
    "there is nothing to apply: have the sender correct the chart if it is wrong, and dismiss the doubt")

  private func apply(_ doubt: Doubt, to bill: OrderBill, amount text: String?, code: String?) async throws {
    let amount = try text.map(Money.init(typed:))
    guard amount == nil || [.noPrice, .unpricedContrast].contains(doubt.doubtKind) else {
      throw CommandError("only a missing price takes an amount")
    }
    guard code == nil || doubt.doubtKind == .unpricedContrast else { throw CommandError("only contrast takes a code") }
    switch doubt.doubtKind {
    case .noPrice: try await bill.priceExamination(at: amount)
    case .unpricedContrast: try await bill.priceContrast(at: amount, code: code)
    case .heldCharge: try await bill.release(doubt.heldCharge)
    case .billOfCancelledOrder: try await bill.creditAll()
    case .billedTwice: try await bill.waive(.examination)
    case .contrastBilledTwice: try await bill.waive(.contrast)
    case .withoutImages:
      guard try await StepChange(order: bill.order, set: bill.set, time: .now).reopen() else {
        throw CommandError("a message has completed this order; have its sender cancel it, and dismiss the doubt")
      }
    default: throw Self.hasNoRemedy
    }
    try await bill.update()
  }
}
