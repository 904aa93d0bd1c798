/// Something that a command is about to delete, overwrite or forget.
public struct Loss: Equatable, Sendable {
  public enum Action: String, Sendable {
    case delete, overwrite, forget
  }

  /// Whether the command may cause the loss, and why.
  public enum Reason: Equatable, Sendable {
    /// The user named it, on the command line or in a file that they wrote.
    case named
    /// The tool made it for its own use.
    case own
    /// Another copy stays in this place, such as "on n1 and n3".
    case copied(String)
    /// It is the last copy, and the user did not name it. The advice says how to go on.
    case lastCopy(advice: String)
  }

  public var action: Action
  /// A noun phrase, such as "the table orders (50 items)". It never holds item values.
  public var what: String
  public var reason: Reason

  public init(_ action: Action, _ what: String, _ reason: Reason) {
    self.action = action
    self.what = what
    self.reason = reason
  }

  /// Where another copy stays, if one does.
  public var copy: String? {
    if case .copied(let place) = reason { place } else { nil }
  }

  /// What the user can do if this loss is refused. Nil if it is allowed.
  public var advice: String? {
    if case .lastCopy(let advice) = reason { advice } else { nil }
  }

  public var text: String { "\(action) \(what)" + (copy.map { "; a copy stays \($0)" } ?? "") }
}

extension [Loss] {
  /// Why a command with these losses must not run. Nil if it may.
  public var refusal: String? {
    let refused = compactMap { loss in loss.advice.map { "this would \(loss.text); \($0)" } }
    return refused.isEmpty ? nil : "nothing was changed: " + refused.joined(separator: "\n  and ")
  }
}
