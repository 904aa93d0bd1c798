internal import Items
internal import Synchronization

/// A document in IAM's policy language.
public final class PolicyDocument: Sendable {
  public enum Kind: String, CaseIterable, Sendable {
    /// Of a user, a role or a session.
    case identity
    /// Of a table or a stream.
    case resource
    /// Says who may assume a role.
    case trust
  }

  public let kind: Kind
  /// For messages.
  public let name: String
  /// JSON without white space or wrapper.
  public let text: String
  /// Only version 2012-10-17 of the language has them.
  let hasVariables: Bool
  let statements: [PolicyStatement]
  private let remembered: Mutex<[String: [PolicyStatement]]> = Mutex([:])

  /// - Parameters:
  ///   - bytes: JSON in UTF-8.
  ///   - unwraps: whether the document may be inside an answer of the AWS CLI.
  public init(_ bytes: [UInt8], kind: Kind, name: String, unwraps: Bool = true) throws(PolicyError) {
    var root: PolicyElement = try PolicyElement(parsing: bytes, document: name)
    if unwraps { root = try root.unwrapped() }
    var writer: JSONWriter = JSONWriter()
    writer.value(root.value)
    guard writer.bytes.count <= PolicyLimits.documentBytesMax else {
      throw root.fault("the policy has more than \(PolicyLimits.documentBytesMax) bytes; split it")
    }
    let reader: PolicyReader = try PolicyReader(root, kind: kind)
    statements = try reader.statements()
    hasVariables = reader.hasVariables
    text = String(decoding: writer.bytes, as: UTF8.self)
    self.kind = kind
    self.name = name
  }

  /// Reads a new policy, and refuses one with a rule that cannot take effect.
  public static func proposed(_ text: String, kind: Kind, name: String, unwraps: Bool = true) throws(PolicyError)
    -> PolicyDocument
  {
    let document = try PolicyDocument(Array(text.utf8), kind: kind, name: name, unwraps: unwraps)
    try document.requireEffect()
    return document
  }

  /// The statements that cover the action and may cover the resource, whoever asks.
  func candidates(_ action: String, _ resource: String, _ evaluation: PolicyEvaluation) -> [PolicyStatement] {
    let key: String = action + " " + resource
    if let known = remembered.withLock({ $0[key] }) { return known }
    let found: [PolicyStatement] = statements.filter {
      $0.covers(action: action, evaluation) && ($0.hasVariableResource || $0.covers(resource: resource, evaluation))
    }
    // Beyond ASCII, `String` takes different bytes for equal.
    guard !evaluation.isExhausted, key.utf8.count <= PolicyLimits.rememberedBytesMax, key.allSatisfy(\.isASCII) else {
      return found
    }
    remembered.withLock {
      if $0.count >= PolicyLimits.rememberedMax { $0.removeAll() }
      $0[key] = found
    }
    return found
  }
}
