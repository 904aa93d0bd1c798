internal import ImageKit

/// Doubts an order with contrast for a patient who is allergic to any contrast agent. Only names tell either.
struct ContrastAllergy {
  /// These are AgentWording's words: in capitals, and without dots and slashes.
  private static let contrastStems = ["CONTRAST", "KONTRAST", "RADIOCONTRAST", "WCONTRAST", "DYE"]
  private static let contrastWords: Set = ["CON", "CONT", "CE", "KM", "ENHANCED"]
  private static let affirmations: Set = ["WITH", "W", "MIT"]
  private static let denials: Set = ["WITHOUT", "WO", "NON", "NO", "OHNE"]
  /// Examinations that always have contrast.
  private static let procedureStems = ["ANGIO", "ARTERIOGRA", "VENOGRA", "UROGRA", "ARTHROGRA", "MYELOGRA"]
  private static let procedureWords: Set = ["WWO", "WCON", "CTA", "CCTA", "CTPA", "CECT", "DSA", "IVP", "IVU"]

  private let patient: Patient
  private let set: WorkingSet
  private let allergens: [String]

  init(of patient: Patient, in set: WorkingSet) {
    self.patient = patient
    self.set = set
    allergens = Self.allergens(of: patient)
  }

  private static func allergens(of patient: Patient) -> [String] {
    patient.allergies.filter { $0.status == .active }.map(\.label).filter { label in
      AgentWording.namesKnownAgent(label) || hasWord(in: AgentWording.words(label), beginningWith: contrastStems)
    }
  }

  static func isWithContrast(_ procedure: String) -> Bool {
    let words = AgentWording.words(procedure)
    let isImplied = !procedureWords.isDisjoint(with: words) || hasWord(in: words, beginningWith: procedureStems)
    if isImplied || AgentWording.namesKnownAgent(procedure) || procedure.uppercased().contains("+C") { return true }
    let namesContrast = !contrastWords.isDisjoint(with: words) || hasWord(in: words, beginningWith: contrastStems)
    // "With and without contrast" is with it. So is "CT chest W".
    guard namesContrast else { return words.contains("W") }
    return denials.isDisjoint(with: words) || !affirmations.isDisjoint(with: words)
  }

  private static func hasWord(in words: [String], beginningWith stems: [String]) -> Bool {
    words.contains { word in stems.contains(where: word.hasPrefix) }
  }

  /// An examination that is over gets no new doubt. But an open one stays, because nobody has looked.
  func review(_ order: Order) async throws {
    let isSo = concerns(order)
    guard !isSo || order.orderStatus?.isOpen == true else { return }
    let detail = allergens.joined(separator: ", ")
    try await set.doubts(of: order).keep(
      .contrastAllergy, while: isSo, detail: detail, cause: "\(order.procedureCode ?? "") \(detail)")
  }

  /// For the end of a message. It reads the chart only if the allergens have changed, or if orders join it.
  ///
  /// - Parameter merged: the patients whose orders are about to move here.
  func reviewChart(with merged: [String]) async throws {
    let isChanged = allergens != patient.asRead.map(Self.allergens) ?? []
    var orders: [Order] = []
    for chart in (isChanged ? [patient.patientID] : []) + merged {
      orders += try await set.look(atChartOf: chart, filter: Order.with(\.orderStatus)).all(Order.self).filter {
        $0.doubtKinds.contains(.contrastAllergy) || (concerns($0) && $0.orderStatus?.isOpen == true)
      }
    }
    if allergens.isEmpty { try await set.doubts(of: patient).close(.contrastAllergy) }
    guard orders.count <= RecordLimits.markedOrdersMax else {
      let detail = allergens.joined(separator: ", ")
      return try await set.doubts(of: patient).keep(.contrastAllergy, while: !allergens.isEmpty, detail: detail)
    }
    for found in orders {
      let order = Order(try await set.item(found.key))
      try await review(order)
      if order.completedAt != nil { try await set.updateNotices(of: order) }
    }
  }

  private func concerns(_ order: Order) -> Bool {
    let name = [order.procedureDescription ?? order.procedureCode, order.laterality].compactMap(\.self)
    return !allergens.isEmpty && order.orderStatus != .cancelled && Self.isWithContrast(name.joined(separator: " "))
  }
}
