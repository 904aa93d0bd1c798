internal import OS

/// The charge for the contrast that an order's images name. Only a site with a price list has one.
extension OrderBill {
  /// Only other images change the bill. So what a sender or a person has done to it stays.
  func updateContrast() async throws {
    let studies = try await studiesWithContrast()
    let statements = studies.compactMap(\.contrastUse).map(\.summary)
    let basis = statements.isEmpty ? nil : RecordKey.digest(statements)
    guard basis != order.contrastBilledFor else { return }
    order.contrastBilledFor = basis
    guard posting(of: try await entry(for: .contrast)) == nil else { return }
    try await clear(.contrast)
    var lacksPrice = false
    if !studies.isEmpty, try await SitePrices.exists(in: set) {
      lacksPrice = true
      if try await isOneInjection(studies) { lacksPrice = try await !billContrast(of: studies[0], at: nil, code: nil) }
    }
    try await doubts.keep(.unpricedContrast, while: lacksPrice, detail: statements.joined(separator: "; "))
  }

  /// A person gives what the price list or the images lack.
  func priceContrast(at amount: Money?, code: String?) async throws {
    let studies = try await studiesWithContrast()
    let isClear = try await isOneInjection(studies)
    guard isClear || amount != nil else { throw CommandError("the images are unclear; give --amount") }
    if let code, let amount { _ = try Price(code: code, amount: amount) }
    guard let study = studies.first, try await billContrast(of: study, at: amount, code: code) else {
      throw CommandError("the price list lacks this agent; load a new one, or give --amount and --code")
    }
  }

  /// Contrast counts under a study's first order, once that is completed.
  private func studiesWithContrast() async throws -> [StudyImages] {
    guard order.serviceDate != nil else { return [] }
    let keys = order.studies.compactMap { $0.studyId }.map { StudyImages.key($0, of: order.patientID) }
    set.expect(keys)
    var studies: [StudyImages] = []
    for key in keys { studies.append(StudyImages(try await set.look(at: key))) }
    return studies.filter { $0.orderId == order.id && $0.contrastUse != nil }
  }

  /// A scanner may split one examination, with one injection, into several studies and orders. The first of these pays.
  private func isOneInjection(_ studies: [StudyImages]) async throws -> Bool {
    guard studies.count == 1, let use = studies[0].contrastUse, use.reviewReason == nil else { return false }
    let chart = try await set.look(atChartOf: order.patientID, filter: StudyImages.with(\.contrastUse))
    return !chart.all(StudyImages.self).contains { other in
      let isSame = other.studyDate == studies[0].studyDate && other.contrastUse?.agent == use.agent
      return isSame && other.orderId != nil && other.createdAt ?? "" < studies[0].createdAt ?? ""
    }
  }

  /// Returns false if code or amount are unknown.
  private func billContrast(of study: StudyImages, at given: Money?, code givenCode: String?) async throws -> Bool {
    let use = study.contrastUse
    let price = try await SitePrices(set.table).price(ofAgent: use?.agent, code: use?.agentCode)
    guard let code = givenCode ?? price?.code, let amount = given ?? price?.total(forMl: use?.volumeMl) else {
      return false
    }
    if let charged = try await openEntries().first(where: { $0.posting != nil && $0.procedureCode == code }) {
      self.use(charged.id, for: .contrast)
    } else {
      let content = ChargeCopy([\.amount: amount.description, \.procedureCode: code, \.serviceDate: order.serviceDate])
      try await add(content, as: entry(for: .contrast).id)
    }
    return true
  }
}

extension Price {
  /// Rounded to a cent. Nil if it needs a volume, and there is none.
  fileprivate func total(forMl volume: String?) -> Money? {
    guard isPerMl else { return amount }
    return volume.flatMap { Money($0) }.flatMap { amount.times($0, rounding: true) }
  }
}
