/// The alerts or the dangers of an order. Senders know different ones, so theirs add up.
struct AlertList {
  static let separator = "; "
  static var fields: [Order.TextField] { [\.medicalAlerts, \.patientState] }

  private let alerts: [String]

  init(_ text: String?) { alerts = (text ?? "").split(separator: Self.separator).map(String.init) }

  /// Those of the other list that this one lacks.
  func missing(of other: AlertList) -> [String] {
    let known = Set(alerts.map { $0.lowercased() })
    return other.alerts.filter { !known.contains($0.lowercased()) }
  }

  /// Only a change replaces the list, and only if no other sender has a part in it. An empty text deletes it in any case.
  static func write(_ text: String?, to field: Order.TextField, of order: Order, by stamp: Stamp) {
    let adds = stamp.weight == .statement || (stamp.weight != .copy && order.isShared(field, with: stamp.sender))
    guard adds, let text, !text.isEmpty else { return order.set(field, text, by: stamp) }
    let present = AlertList(order[field])
    let joined = (present.alerts + present.missing(of: AlertList(text))).joined(separator: separator)
    let fits = joined.unicodeScalars.count <= RecordLimits.clinicalTextLengthMax
    // Another sender's change may have overtaken the message that places the order.
    let isOvertaken = stamp.weight == .opening && order.timeMs(of: field, by: stamp.sender) == 0
    let statement = Stamp(sender: stamp.sender, ms: stamp.ms, weight: .statement)
    order.set(field, fits ? joined : text, by: isOvertaken ? statement : stamp)
  }
}
