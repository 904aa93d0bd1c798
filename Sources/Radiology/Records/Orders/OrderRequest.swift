internal import HL7

/// What a message asks of an order.
struct OrderRequest {
  private static let holds = ["HD": true, "OH": true, "HR": true, "RL": false, "OE": false, "OR": false]
  private static let otherControls = ["NW", "SN", "RO", "OK", "NA", "XO", "XX", "XR", "SC", "RE"]
  private static let statuses: [String: OrderState] = [
    "SC": .scheduled, "IP": .inProgress, "A": .inProgress, "CM": .completed, "CA": .cancelled, "DC": .cancelled,
    "RP": .cancelled,
  ]
  private static let statusesWithoutResult: [String: OrderState] = [
    "O": .pending, "S": .scheduled, "I": .inProgress, "X": .cancelled,
  ]
  private static let appointmentStatuses: [String: OrderState] = [
    "STARTED": .inProgress, "COMPLETE": .completed, "COMPLETED": .completed, "CANCELLED": .cancelled,
    "CANCELED": .cancelled, "NOSHOW": .cancelled, "DELETED": .cancelled, "DC": .cancelled, "DISCONTINUED": .cancelled,
    "WAITLIST": .pending,
  ]

  /// Why the message has the order's details.
  enum Role {
    case placing
    /// It says that they have changed.
    case change
    /// They come with a status or an appointment.
    case status
    /// They come with a report or a charge, whose system may know them only in part.
    case result
  }

  /// Nil if only details change.
  private(set) var state: OrderState?
  /// The field that asks for the state.
  private(set) var field: HL7Value
  /// Nil leaves a hold as it is.
  private(set) var isHeld: Bool?
  private(set) var hasReport = false
  private(set) var role = Role.status
  let isAppointment: Bool
  let cancelsOrder: Bool
  let cancelsResult: Bool
  private let isReplacement: Bool

  init(_ fields: OrderFields, type: String, event: String) throws {
    field = fields.control[1]
    isAppointment = type == "SIU"
    cancelsOrder = fields.cancelsOrder
    cancelsResult = fields.request[25].text == "X"
    isReplacement = field.text == "RP"
    let bringsResult = field.text == "RE" && fields.group.has("OBX") && ReportStatus(result: fields.result.code) != nil
    switch type {
    case "SIU":
      field = fields.appointment[25].or(fields.service[10])
      let named = Self.appointmentStatuses[field[1].text?.uppercased().filter(\.isLetter) ?? ""]
      state = ["S12", "S13", "S14"].contains(event) ? named ?? .scheduled : .cancelled
    case "MDM": (state, field, hasReport) = (event == "T11" ? nil : .completed, fields.document[17], true)
    case "DFT": (state, field) = (Self.statuses[fields.control[5].text ?? ""], fields.control[5])
    case _ where type == "ORU" || bringsResult:
      (state, field) = (Self.statusesWithoutResult[fields.result.code ?? ""] ?? .completed, fields.result.field)
      hasReport = state == .completed
    default: try readControl(fields)
    }
    if state?.timeAttribute != nil, type != "SIU" || state != .cancelled { isHeld = isHeld ?? false }
    if fields.isNew { role = .placing }
    if fields.changesDetails { role = .change }
    if hasReport || type == "ORU" || type == "DFT" { role = .result }
  }

  /// Without a replacement order beside it, an RP with another procedure changes the order.
  mutating func readLoneReplacement() {
    guard isReplacement, !hasReport else { return }
    state = nil
    if role != .result { role = .change }
  }

  private mutating func readControl(_ fields: OrderFields) throws {
    guard let code = field.text else { throw field.fault(.missingField, "the order control is missing") }
    if fields.cancelsOrder {
      state = .cancelled
      return
    }
    let status = fields.control[5]
    guard Self.otherControls.contains(code) || Self.holds[code] != nil else {
      throw field.fault(.unknownValue, "this order control is not supported")
    }
    isHeld = Self.holds[code] ?? (status.text == "HD" ? true : nil)
    if let named = Self.statuses[status.text ?? ""] {
      (state, field, isHeld) = (named, status, isHeld ?? false)
    } else if code == "SC", isHeld == nil {
      throw status.fault(.unknownValue, "the status is none of SC, IP, A, CM, HD, CA, DC and RP")
    } else if fields.isNew {
      state = .pending
    }
  }
}
