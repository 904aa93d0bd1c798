/// A caller with its policies.
public final class PolicyPrincipal: Sendable {
  public enum Kind: Sendable {
    case user(String)
    case session(role: String, name: String)
  }

  /// How closely a `Principal` element names the caller.
  enum Naming: Comparable { case account, role, caller }

  public static let account: String = "000000000000"
  static let accountARN: String = "arn:aws:iam::\(account):root"

  public let arn: String
  let policies: [PolicyDocument]
  let sessionPolicy: PolicyDocument?
  /// The ARN of the user, or of the session's role.
  private let ownerARN: String
  private let userName: String?
  private let id: String
  private let tags: [String: String]

  /// - Parameter id: the value of `aws:userid`.
  public init(
    _ kind: Kind, id: String, tags: [String: String], policies: [PolicyDocument], sessionPolicy: PolicyDocument? = nil
  ) {
    switch kind {
    case .user(let name):
      arn = "arn:aws:iam::\(Self.account):user/\(name)"
      ownerARN = arn
      userName = name
    case .session(let role, let name):
      arn = "arn:aws:sts::\(Self.account):assumed-role/\(role)/\(name)"
      ownerARN = "arn:aws:iam::\(Self.account):role/\(role)"
      userName = nil
    }
    self.id = id
    self.tags = Dictionary(tags.map { ("aws:principaltag/" + $0.key.lowercased(), $0.value) }) { min($0, $1) }
    self.policies = policies
    self.sessionPolicy = sessionPolicy
  }

  func value(of key: String) -> String? {
    switch key {
    case "aws:username": userName
    case "aws:userid": id
    case "aws:principalarn": ownerARN
    case "aws:principalaccount", "aws:resourceaccount", "s3:resourceaccount": Self.account
    case "aws:principaltype": userName == nil ? "AssumedRole" : "User"
    case "aws:principalisawsservice", "aws:viaawsservice": "false"
    default: tags[key]
    }
  }

  /// Nil if the statement is about others.
  func naming(in statement: PolicyStatement) -> Naming? {
    guard let scope = statement.principals else { return .caller }
    let listed: [String] = scope.entries
    if scope.isInverted {
      // IAM checks the account, the role and the session one after the other. Each must be exempt.
      return listed.contains("*") || [Self.accountARN, ownerARN, arn].allSatisfy({ listed.contains($0) })
        ? nil : .caller
    }
    if listed.contains("*") || listed.contains(arn) { return .caller }
    if listed.contains(ownerARN) { return .role }
    return listed.contains(Self.accountARN) ? .account : nil
  }
}
