import Policies
import Testing

struct WarningTests {
  @Test(arguments: [
    "a scan (dynamodb:Scan)", "a scan (dynamodb:PartiQLSelect)", "a stream", "an index (dynamodb:Query)", "an export",
    "a bulk put", "a restore (dynamodb:RestoreTableToPointInTime)", "a restore (dynamodb:RestoreTableFromBackup)",
    "a vector search",
  ])
  func everyWayPastAKeyConditionIsNamed(way: String) throws {
    let warnings = PolicyWarnings.of([try stored("prefix")])
    #expect(warnings.count { $0.hasPrefix("statement 1 (Prefix) of prefix lets \(way)") } == 1, "\(warnings)")
  }

  @Test(arguments: ["patient", "operator", "columns", "statements", "network", "teams"])
  func tightPoliciesHaveNone(name: String) throws { #expect(PolicyWarnings.of([try stored(name)]) == []) }

  @Test func anotherPolicyCanOpenTheSameTable() throws {
    func warnings(scanning table: String) throws -> [String] {
      try PolicyWarnings.of([
        stored("patient"), policy(#""Effect":"Allow","Action":"dynamodb:Scan","Resource":"\#(tables + table)""#),
      ])
    }
    #expect(try warnings(scanning: "charts/index/ward").count == 1)
    #expect(try warnings(scanning: "*").count == 1)
    #expect(try warnings(scanning: "orders") == [])
  }

  @Test func onlyACertainDenyClosesAGap() throws {
    func scans(denying condition: String) throws -> Int {
      try PolicyWarnings.of([stored("prefix"), policy(everything("Deny", if: condition))]).count {
        $0.contains("a scan")
      }
    }
    #expect(try scans(denying: #""Null":{"dynamodb:LeadingKeys":true}"#) == 0)
    #expect(try scans(denying: #""Bool":{"dynamodb:FullTableScan":true}"#) == 1)
    #expect(try scans(denying: #""NotIpAddress":{"aws:SourceIp":"192.0.2.1"}"#) == 2)
  }

  @Test func likelyMistakesAreNamed() throws {
    let loose = try policy(
      everything(if: #""ForAnyValue:StringEquals":{"dynamodb:LeadingKeys":"7","dynamodb:Atributes":"a"}"#))
    let text = PolicyWarnings.of([loose, try stored("reader")]).joined()
    for part in ["lets a batch", "dynamodb:atributes", "account 111122223333"] { #expect(text.contains(part)) }
  }

  @Test(arguments: [
    (#""Action":"s3:GetObjectVersion","Resource":"*""#, "s3:getobjectversion"),
    (#""NotAction":"dynamodb:Delte*","Resource":"*""#, "dynamodb:delte*"),
    (#""Action":"*","Resource":"arn:aws:dynamodb:*:111122223333:table/a""#, "account 111122223333"),
    (#""Action":"*","Resource":"arn:aws-cn:dynamodb:*:*:table/a""#, "partition aws-cn"),
    (#""Action":"*","Resource":"arn:aws:dynamo:*:*:table/a""#, "resource of dynamo"),
    (#""Action":"*","Resource":"*","Condition":{"StringEquals":{"aws:SourceVpc":"v"}}"#, "aws:sourcevpc"),
    (#""Action":"*","Resource":"*","Condition":{"StringEquals":{"aws:PrincipalAccount":"7"}}"#, "account 7"),
  ])
  func aRuleThatCannotTakeEffectIsRefused(members: String, cause: String) throws {
    let document = try policy(#""Effect":"Deny","# + members)
    let error = #expect(throws: PolicyError.self) { try document.requireEffect() }
    #expect(error?.description.contains(cause) == true)
  }

  @Test(arguments: ["StartFHIRExportJobWithGet", "StartFHIRExportJobWithPost"])
  func aDenyOfTheExportJobCoversTheExportOperation(action: String) throws {
    func isAllowed(by document: PolicyDocument) -> Bool {
      PolicyPrincipal(.user("ann"), id: "id", tags: [:], policies: [document])
        .decide(PolicyRequest(action: "healthlake:" + action, resource: "*", origin: origin)).isAllowed
    }
    let job = #""Action":"healthlake:StartFHIRExportJob","Resource":"*""#
    #expect(try !isAllowed(by: policy(everything(), #""Effect":"Deny","# + job)))
    #expect(try !isAllowed(by: policy(#""Effect":"Allow","# + job)))
  }
}
