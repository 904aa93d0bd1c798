import Items
import OS
import Settings
import Templates
import Testing

@testable import Topology

/// Files, of which `main` is read, and what the result must say.
struct TemplateCase: Sendable, CustomTestStringConvertible {
  let testDescription: String
  let files: [String: String]
  let parameters: [String: String]
  let expected: [String]

  init(_ rule: String, _ main: String, beside: [String: String] = [:], given: [String: String] = [:], says: String...) {
    testDescription = rule
    files = beside.merging(["main": main]) { $1 }
    parameters = given
    expected = says
  }

  func check(saved: (String) -> String) throws {
    let folder = try temporaryFolder().path
    defer { try? Files.removeTree(folder) }
    for (name, text) in files { try Files.replace("\(folder)/\(name)", with: saved(text)) }
    var result: String
    do {
      let template = try TableTemplate(
        path: files["manifest.json"] == nil ? "\(folder)/main" : folder, parameters: parameters)
      result = "tables \(template.tables.map(\.name)) \(template.notes) "
      for table in template.tables { result += "\(table.facts) \(table.request.compact) " }
      for seed in template.seeds { result += "\(seed.table) gets \(JSONValue.array(seed.items).compact)" }
    } catch { result = "refused \(error)" }
    for part in expected { #expect(result.replacing("\\'", with: "'").contains(part), "\(result)") }
  }
}

private let key =
  "AttributeDefinitions: [{AttributeName: id, AttributeType: S}], KeySchema: [{AttributeName: id, KeyType: HASH}]"
private let jsonKey =
  #""AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}], "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}]"#

/// The properties are in line 4.
private func stack(_ properties: String, _ rest: String = "") -> String {
  "Resources:\n  Orders:\n    Type: AWS::DynamoDB::Table\n    Properties: {\(key), \(properties)}\n\(rest)"
}

private func service(name: String, _ rest: String = "") -> String {
  "service: shop\nresources:\n  - Resources:\n      Orders:\n        Type: AWS::DynamoDB::Table\n"
    + "        Properties: {\(key), TableName: \"\(name)\"}\n\(rest)"
}

private func seeded(_ list: String) -> String {
  service(name: "abc", "custom: {dynamodb: {seed: {all: {sources: [{table: abc, \(list): [./s.json]}]}}}}")
}

private func plan(_ values: String, unknown: String, source: String = "a/b/aws") -> String {
  """
  {"format_version": "1.2", "planned_values": {"root_module": {"child_modules": [{"resources": [
    {"address": "module.a.aws_dynamodb_table.t[0]", "mode": "managed", "type": "aws_dynamodb_table", "values": {\(values),
     "hash_key": "id", "range_key": null, "attribute": [{"name": "id", "type": "S"}], "billing_mode": "PAY_PER_REQUEST"}}]}]}},
   "configuration": {"root_module": {"module_calls": {"a": {"source": "\(source)"}}}},
   "resource_changes": [{"address": "module.a.aws_dynamodb_table.t[0]", "change": {"after_unknown": {\(unknown)}}}]}
  """
}

private let stage = "Parameters: {Stage: {Type: String, Default: dev}}\n"
private let production = stage + "Conditions: {Live: !Equals [!Ref Stage, prod], Test: !Not [!Condition Live]}\n"

private let stackCases: [TemplateCase] = [
  .init("a default", stack("TableName: !Sub 'o-${Stage}'", stage), says: #"tables ["o-dev"]"#),
  .init(
    "a given value", stack("TableName: !Join ['-', [o, !Ref Stage]]", stage), given: ["Stage": "x"], says: #"["o-x"]"#),
  .init("a slip", stack("TableName: !Ref Stage", stage), given: ["Stag": "x"], says: "did you mean 'Stage'"),
  .init(
    "no default", stack("TableName: !Ref N", "Parameters: {N: {Type: String}}"), says: "main:4:", "--parameter N=VALUE"),
  .init(
    "a stored parameter's default is only its name",
    stack("TableName: !Ref N", "Parameters: {N: {Type: 'AWS::SSM::Parameter::Value<String>', Default: abc}}"),
    says: "Parameter Store"),
  .init("a dynamic reference", stack("TableName: '{{resolve:ssm:/a}}'"), given: ["ssm:/a": "abc"], says: #"["abc"]"#),
  .init("an import", stack("TableName: !ImportValue shared"), says: "--parameter shared=VALUE"),
  .init("the stack's name", stack("TableName: !Ref AWS::StackName"), says: "--parameter AWS::StackName=VALUE"),
  .init("a new name", stack("TableName: !GetAtt A.B"), given: ["Orders.TableName": "abc"], says: #"["abc"]"#),
  .init(
    "no value", stack("TableName: !If [Test, !Ref AWS::NoValue, live]", production), says: #"["Orders"]"#,
    "has no TableName"),
  .init(
    "a false condition", stack("TableName: abc", "    Condition: Live\n" + production), says: "refused", "Live is false"
  ),
  .init(
    "maps and lists",
    stack(
      "TableName: !Select [1, !Split [',', !FindInMap [M, !Ref 'AWS::Region', k]]]",
      "Mappings: {M: {us-east-1: {k: 'a,bcd'}}}"),
    says: #"["bcd"]"#, "is taken as us-east-1"),
  .init(
    "CloudFormation's spellings",
    stack(
      "ProvisionedThroughput: {ReadCapacityUnits: '3', WriteCapacityUnits: '4'}, StreamSpecification: {StreamViewType: KEYS_ONLY},"
        + "SSESpecification: {SSEEnabled: 'true', KMSMasterKeyId: !GetAtt K.Arn}, TimeToLiveSpecification: {Enabled: false},"
        + "Tags: [{Key: a, Value: !Ref X}, {Key: b, Value: 1}], KinesisStreamSpecification: {StreamArn: !GetAtt S.Arn}"),
    says: #""ReadCapacityUnits":3"#, "stream: KEYS_ONLY", #"[{"Key":"b","Value":"1"}]"#, #"{"Enabled":true}"#,
    "without KMSMasterKeyId (not resolved), KinesisStreamSpecification, the tag a"),
  .init("an unknown property", stack("TabelName: abc"), says: "main:4:", "did you mean 'TableName'"),
  .init("a macro", stack("TableName: abc", "Transform: Count"), says: "main:5:", "--parameter Count=skip"),
  .init("a cycle", stack("TableName: !Ref Orders"), says: "refers to itself"),
  .init("one id twice", stack("TableName: abc", "  Orders: {Type: AWS::Serverless::SimpleTable}"), says: "given twice"),
  .init(
    "a loop",
    "Resources:\n  Fn::ForEach::All: [N, [a-1, b], {'T&{N}': {Type: AWS::Serverless::SimpleTable, Properties: {TableName: !Sub 'of-${N}'}}}]",
    says: #"["of-a-1", "of-b"]"#, "key: id (S)"),
  .init(
    "a merge key",
    "x: &x {Type: AWS::Serverless::SimpleTable}\nResources: {One: {<<: *x, Properties: {PrimaryKey: {Name: n, Type: Number}}}}",
    says: "key: n (N)"),
  .init(
    "an included file's error names that file",
    "Resources: {Fn::Transform: {Name: AWS::Include, Parameters: {Location: part}}}",
    beside: ["part": "One:\n  Type: AWS::DynamoDB::Table\n  Properties: {\(key), BillingMode: FREE}"], says: "part:3:"),
  .init(
    "a global table",
    """
    Resources: {All: {Type: AWS::DynamoDB::GlobalTable, Properties: {\(key),
      WriteProvisionedThroughputSettings: {WriteCapacityAutoScalingSettings: {MinCapacity: 2}},
      Replicas: [{Region: !Ref R}, {Region: us-east-1, ReadProvisionedThroughputSettings: {ReadCapacityUnits: 7}}]}}}
    """, says: #""ReadCapacityUnits":7,"WriteCapacityUnits":2"#, "without Replicas"),
  .init(
    "CDK's folder with a nested stack",
    "Resources: {In: {Type: AWS::CloudFormation::Stack, Metadata: {'aws:asset:path': in}, Properties: {Parameters: {Stage: !Ref AWS::StackName}}}}",
    beside: [
      "manifest.json": #"{"artifacts": {"Shop": {"properties": {"templateFile": "main"}}}}"#,
      "in": stack("TableName: !Ref Stage", stage),
    ],
    says: #"["Shop"]"#),
  .init(
    "a nested stack elsewhere",
    "Resources: {In: {Type: AWS::CloudFormation::Stack, Properties: {TemplateURL: 's3://a/b'}}}",
    says: "--parameter In.Template=FILE"),
]

private let otherCases: [TemplateCase] = [
  .init(
    "Serverless's variables",
    service(
      name: "${self:service}-${self:custom.${sls:stage}}-${env:NO_SUCH_NAME, 'e'}-${param:p}-${file(v.json):a.b}",
      "provider:\n  stage: ${opt:stage, 'dev'}\ncustom: {qa: q}\nparams: {default: {p: d}}"),
    beside: ["v.json": #"{"a": {"b": "f"}}"#], given: ["stage": "qa"], says: #"["shop-q-e-d-f"]"#, "fallback"),
  .init(
    "a .env file", service(name: "${env:NO_SUCH_NAME, 'abc'}", "useDotenv: true"),
    beside: [".env": "NO_SUCH_NAME=def\n"], says: #"["def"]"#),
  .init("a stored variable", service(name: "${ssm:/a}"), says: "main:6:", "--parameter ssm:/a=VALUE"),
  .init("a program's value", service(name: "${file(a.js):n, 'abc'}"), says: "does not run"),
  .init(
    "variables that double",
    service(
      name: "abc${self:a40}", (1...40).reduce("a0: ''") { $0 + "\na\($1): ${self:a\($1 - 1)}${self:a\($1 - 1)}" }),
    says: #"["abc"]"#),
  .init("a variable's cycle", service(name: "${self:a}", "a: x${self:a}"), says: "refers to itself"),
  .init(
    "typed seeds", seeded("rawsources"), beside: ["s.json": #"[{"id": {"S": "a"}}]"#],
    says: #"abc gets [{"id":{"S":"a"}}]"#),
  .init(
    "plain seeds of a renamed table", seeded("sources"),
    beside: ["s.json": #"{"id": "a", "b": {"type": "Buffer", "data": [1]}, "m": {"S": [1.5, null]}}"#],
    given: ["Orders.TableName": "new"],
    says: #"new gets [{"id":{"S":"a"},"b":{"B":"AQ=="},"m":{"M":{"S":{"L":[{"N":"1.5"},{"NULL":true}]}}}}]"#),
  .init("typed seeds as plain", seeded("sources"), beside: ["s.json": #"{"id": {"S": "a"}}"#], says: "'rawsources'"),
  .init("plain seeds as typed", seeded("rawsources"), beside: ["s.json": #"{"id": "a"}"#], says: "under 'sources'"),
  .init("a missing seed file", seeded("sources"), says: "does not exist", "seed=false"),
  .init(
    "one list of seeds", service(name: "abc", "custom: {dynamodb: {seeds: [{table: !Ref Orders, sources: [s.json]}]}}"),
    beside: ["s.json": "[]"], says: "abc gets []"),
  .init(
    "unknown indexes", plan(#""name": "abc""#, unknown: #""global_secondary_index": true"#), says: "refused",
    "global_secondary_index=none"),
  .init("an expiry that may be absent", plan(#""name": "abc""#, unknown: #""ttl": true"#), says: "so none is made"),
  .init(
    "a dynamic expiry", plan(#""name": "abc""#, unknown: #""ttl": true"#, source: "./"),
    beside: ["a.tf": "resource \"aws_dynamodb_table\" \"t\" {\n  dynamic \"ttl\" {\n"], says: "refused", "ttl=none"),
  .init(
    "one attribute as both keys",
    plan(#""name": "abc", "global_secondary_index": [{"hash_key": "id", "range_key": "id"}]"#, unknown: ""),
    says: "as hash_key and as range_key"),
  .init("a snapshot", "// Jest Snapshot v1\n\nexports[`a`] = `\n{\n  \"a\": {\n  \"b\": 1", says: "cdk synth"),
  .init(
    "a plan",
    plan(
      #""name": "abc", "ttl": [{"enabled": true, "attribute_name": "until"}]"#,
      unknown: #""arn": true, "read_capacity": true"#),
    says: #"["abc"]"#, "expiry: until"),
  .init(
    "a name after apply", plan(#""tags": null"#, unknown: #""name": true"#),
    says: "--parameter 'module.a.aws_dynamodb_table.t[0].name=VALUE'"),
  .init(
    "Terraform's source", "resource \"aws_dynamodb_table\" \"a\" {\n  name = \"a\"\n}", says: "terraform show -json"),
  .init(
    "a model with facets",
    #"""
    {"DataModel": [{"TableName": "abc", "KeyAttributes": {"PartitionKey": {"AttributeName": "id", "AttributeType": "S"}},
      "GlobalSecondaryIndexes": [{"IndexName": "ByN", "KeyAttributes": {"PartitionKey": {"AttributeName": "n", "AttributeType": "N"}}}],
      "TableData": [{"id": {"S": "\ud83d\ude00"}}], "TableFacets": [{"TableData": [{"id": {"S": "b"}, "f": {"BOOL": true}}]}]}]}
    """#, says: "global index ByN: n (N), ALL", #"[{"id":{"S":"😀"}},{"id":{"S":"b"},"f":{"BOOL":true}}]"#),
  .init(
    "descriptions that follow each other",
    """
    {"Table": {"TableName": "one", \(jsonKey), "ItemCount": 0,
      "ProvisionedThroughput": {"NumberOfDecreasesToday": 0, "ReadCapacityUnits": 0, "WriteCapacityUnits": 0}}}
    {"TimeToLiveDescription": {"TimeToLiveStatus": "ENABLED", "AttributeName": "until"}}
    [{"TableName": "two", \(jsonKey)}]
    """, says: #"["one", "two"]"#, "expiry: until", "PAY_PER_REQUEST"),
  .init("a part that is no table", "[{\"TableName\": \"two\", \(jsonKey)},\n{\"a\": 1}]", says: "main:2: this part"),
  .init("a cut file", "{\"Table\": {\n\"TableName\": ", says: "main:2: is not valid JSON: it ends too early"),
  .init("no table", "Resources: {A: {Type: AWS::S3::Bucket}}", says: "describes no table"),
]

@Suite("Templates") struct TemplateTests {
  @Test("A template gives its tables or the cause, also as Windows saves it", arguments: stackCases + otherCases)
  func reading(_ example: TemplateCase) throws {
    try example.check { $0 }
    try example.check { "\u{FEFF}" + $0.replacing("\n", with: "\r\n") + "\u{1A}" }
  }
}
