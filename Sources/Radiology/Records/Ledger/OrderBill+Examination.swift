internal import OS

/// The examination's own charge. Its price is that of OBR-23, or else that of the price list.
extension OrderBill {
  private var basis: BillBasis { Self.basis(of: order) }

  private static func basis(of order: Order) -> BillBasis {
    BillBasis([\.procedureCode: order.procedureCode ?? "", \.price: order.charge.flatMap { Money($0) }?.description])
  }

  /// Nil if it was never due. An earlier release noted no basis, and billed what the order said.
  var billedBasis: BillBasis? {
    order.billedFor ?? order.asRead.flatMap { $0.serviceDate == nil ? nil : Self.basis(of: $0) }
  }

  /// Only a new procedure or price changes the bill. So what a sender or a person has done to it stays.
  func updateExamination() async throws {
    let known = billedBasis
    guard known != basis else { return }
    let present = try await entry(for: .examination)
    if posting(of: present) != nil, try await isOpen(present) { return try await compare(present, since: known) }
    if order.charge == nil, let price = try await listedPrice() { setPrice(price) }
    order.billedFor = basis
    let wanted = basis.price.map {
      ChargeCopy([\.amount: $0, \.procedureCode: basis.procedureCode, \.serviceDate: order.serviceDate])
    }
    if present.exists, wanted?.isSame(as: present) == true { return }
    let hadPrice = present.exists || order.isPriceOutdated
    try await clear(.examination)
    if let wanted { try await add(wanted, as: entry(for: .examination).id) }
    // A site without a price list may bill by DFT, or not at all.
    var lacksPrice = wanted == nil
    if lacksPrice, !hadPrice { lacksPrice = try await SitePrices.exists(in: set) }
    try await doubts.keep(.noPrice, while: lacksPrice, detail: order.procedureCode)
  }

  /// Only its sender corrects a sender's charge.
  private func compare(_ charged: Charge, since known: BillBasis?) async throws {
    order.billedFor = basis
    guard let known else { return }
    let hasOtherCode = known.procedureCode != basis.procedureCode && charged.procedureCode != basis.procedureCode
    let hasNewPrice = known.price != nil && basis.price != nil && known.price != basis.price
    let hasOtherPrice = hasNewPrice && charged.chargeAmount.flatMap(Money.init)?.description != basis.price
    guard hasOtherCode || hasOtherPrice else { return }
    try await doubts.raise(.billedOtherwise, detail: "\(basis.procedureCode ?? "") \(basis.price ?? "")")
  }

  /// Notes that a sender's charge stands for the examination as the order has it now.
  func noteExaminationCharged() async throws {
    order.billedFor = basis
    try await doubts.close(.noPrice)
  }

  /// For an examination that was not done. A sender's own charge stays.
  func creditExamination() async throws {
    try await doubts.close(.noPrice)
    guard posting(of: try await entry(for: .examination)) == nil else { return }
    try await clear(.examination)
    order.billedFor = nil
  }

  /// A person gives the price. ``update()`` then bills it.
  func priceExamination(at amount: Money?) async throws {
    var price = amount
    if price == nil { price = try await listedPrice() }
    guard let price else { throw CommandError("the price list lacks this procedure; load a new one, or give --amount") }
    setPrice(price)
  }

  private func listedPrice() async throws -> Money? {
    try await SitePrices.price(ofProcedure: order.procedureCode ?? "", in: set)
  }

  private func setPrice(_ price: Money) {
    order.charge = price.description
    order.isPriceOutdated = false
  }
}
