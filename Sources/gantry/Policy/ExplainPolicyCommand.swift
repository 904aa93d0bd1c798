internal import Admin
internal import ArgumentParser
internal import Glibc
internal import Policies

struct ExplainPolicyCommand: AsyncParsableCommand {
  enum Expected: String, CaseIterable, ExpressibleByArgument { case allow, deny }

  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "explain", abstract: "Decides a request without running it, and names the deciding statement.",
    discussion: """
      Examples:
        gantry policy explain GetItem charts --policy own.json --tag id=7 --key 7
        gantry policy explain Query charts/index/by-ward --user ann --expect deny
        gantry policy explain sts:AssumeRole patient --user portal
        gantry policy explain s3:GetObject reports/7/ct.pdf --user ann
        gantry policy explain medical-imaging:GetImageFrame DATASTORE/imageset/ID --user ann
        gantry policy explain healthlake:ReadResource DATASTORE --user ann
      """)

  @Argument(help: "An action, such as GetItem or sts:AssumeRole.") var action: String
  @Argument(help: "An ARN, a table, TABLE/index/NAME or TABLE/stream/LABEL; for sts: a role; for s3: BUCKET[/KEY].")
  var resource: String
  @Option(help: ArgumentHelp("An identity policy. Repeatable.", valueName: "file")) var policy: [String] = []
  @Option(help: ArgumentHelp("Use the stored policies and tags of this user and of the resource.", valueName: "name"))
  var user: String?
  @Option(help: ArgumentHelp("The same for a session of this role.", valueName: "name")) var role: String?
  @Option(help: ArgumentHelp("The resource's policy; for sts: the trust policy.", valueName: "file"))
  var resourcePolicy: String?
  @Option(help: ArgumentHelp("The policy that was passed to AssumeRole.", valueName: "file")) var sessionPolicy: String?
  @Option(name: .customLong("as"), help: ArgumentHelp("The caller's name: USER or ROLE/SESSION.", valueName: "name"))
  var caller: String?
  @Option(help: ArgumentHelp("A partition key of the request. Repeatable.", valueName: "value")) var key: [String] = []
  @Option(help: ArgumentHelp("A tag of the caller. Repeatable.", valueName: "name=value")) var tag: [String] = []
  @Option(help: ArgumentHelp("A value of a condition key. Repeatable.", valueName: "key=value")) var context: [String] =
    []
  @Option(help: "Exit with 99 if the decision is the other one.") var expect: Expected?
  @OptionGroup var target: UsersTarget
  @Flag(help: "Print one JSON document.") var json: Bool = false

  private var isAboutRole: Bool { action.lowercased().hasPrefix("sts:") }
  private var isAboutBucket: Bool { action.lowercased().hasPrefix("s3:") }
  private var isAboutImages: Bool { action.lowercased().hasPrefix("medical-imaging:") }
  private var isAboutFHIR: Bool { action.lowercased().hasPrefix("healthlake:") }
  private var isAboutService: Bool { isAboutBucket || isAboutImages || isAboutFHIR }
  private var fullAction: String { action.contains(":") ? action : "dynamodb:" + action }

  func validate() throws {
    if let advice: String = PolicyActions.advice(for: fullAction) {
      throw ValidationError("\(fullAction) is no action. \(advice)")
    }
    let path: [Substring] = resource.split(separator: "/", omittingEmptySubsequences: false)
    guard
      isAboutService || resource.hasPrefix("arn:") || path.count == 1
        || (path.count == 3 && ["index", "stream"].contains(path[1]))
    else {
      throw ValidationError("The resource is an ARN, a name, TABLE/index/NAME or TABLE/stream/LABEL.")
    }
    if user != nil, role != nil { throw ValidationError("Give either --user or --role.") }
    if policy.isEmpty, user ?? role ?? resourcePolicy == nil {
      throw ValidationError("Name the policies: --policy, --resource-policy, --user or --role.")
    }
  }

  func run() async throws {
    let name: String? = user ?? role
    let region: String = name == nil ? RequestRegion.name(target.region, "") : try target.client().region
    let arn: String = resourceARN(in: region)
    var own: StoredPolicies =
      if let name { try await StoredPolicies(of: name, isRole: role != nil, target) } else { StoredPolicies() }
    var attached: StoredPolicies =
      name == nil || isAboutService ? StoredPolicies() : try await StoredPolicies(resource: arn, target)
    own.policies += try policy.map { try PolicyDocument.read($0, .identity) }
    for (name, value) in try Self.pairs(tag, "--tag") { own.tags[name] = value }
    if let resourcePolicy {
      attached.resourcePolicy = try PolicyDocument.read(resourcePolicy, isAboutRole ? .trust : .resource)
    }
    let described: DescribedRequest = try describe(arn, tags: attached.tags)
    var explanation: PolicyExplanation = try PolicyExplanation(
      request(described, arn, region), by: principal(own), own.policies, attached.resourcePolicy)
    explanation.warnings += described.warnings
    if json { Terminal.raw(explanation.json) } else { Terminal.print(explanation.text) }
    if let expect, (expect == .allow) != explanation.decision.isAllowed { throw ExitCode(99) }
  }

  private func resourceARN(in region: String) -> String {
    if resource.hasPrefix("arn:") || resource == "*" { return resource }
    if isAboutBucket { return "arn:aws:s3:::\(resource)" }
    let account: String = PolicyPrincipal.account
    if isAboutImages { return "arn:aws:medical-imaging:\(region):\(account):datastore/\(resource)" }
    if isAboutFHIR { return "arn:aws:healthlake:\(region):\(account):datastore/fhir/\(resource)" }
    return isAboutRole
      ? "arn:aws:iam::\(account):role/\(resource)" : "arn:aws:dynamodb:\(region):\(account):table/\(resource)"
  }

  private func principal(_ own: StoredPolicies) throws -> PolicyPrincipal {
    let name: String = caller ?? user ?? role.map { "\($0)/session" } ?? "caller"
    let parts: [String] = name.split(separator: "/").map { String($0) }
    let isSession: Bool = parts.count == 2
    return PolicyPrincipal(
      isSession ? .session(role: parts[0], name: parts[1]) : .user(name),
      id: isSession ? "\(own.id):\(parts[1])" : own.id,
      tags: own.tags, policies: own.policies,
      sessionPolicy: try sessionPolicy.map { try PolicyDocument.read($0, .identity) })
  }

  private func describe(_ arn: String, tags: [String: String]) throws -> DescribedRequest {
    var values: [String: [String]] = [DescribedRequest.leadingKeys: key]
    for (name, value) in try Self.pairs(context, "--context") { values[name, default: []].append(value) }
    values.merge(tags.map { ("aws:resourcetag/" + $0.key, [$0.value]) }) { given, _ in given }
    return DescribedRequest(action: fullAction, resource: arn, given: values)
  }

  private func request(_ described: DescribedRequest, _ arn: String, _ region: String) -> PolicyRequest {
    let origin: RequestOrigin = RequestOrigin(
      address: nil, isSecure: true, region: region, timeMs: UInt64(time(nil)) * 1_000)
    return PolicyRequest(action: fullAction, resource: arn, origin: origin, values: described.values(of:))
  }

  /// Names are in lower case.
  private static func pairs(_ arguments: [String], _ option: String) throws -> [(String, String)] {
    try arguments.map { argument in
      guard let mark = argument.firstIndex(of: "=") else { throw ValidationError("\(option) takes NAME=VALUE.") }
      return (argument[..<mark].lowercased(), String(argument[mark...].dropFirst()))
    }
  }
}
