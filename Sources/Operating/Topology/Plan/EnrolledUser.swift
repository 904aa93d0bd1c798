internal import Items

/// A user that the holder of the key ring makes.
package struct EnrolledUser: Sendable {
  package var name: String
  var actions: [String]
  var resources: [String]

  package static let administrator: EnrolledUser = EnrolledUser(
    name: KeyFolder.administrator, actions: ["*"], resources: ["*"])

  static func name(ofProcess process: String) -> String { "gantry-\(process)" }

  package var policy: String {
    let statement: JSONValue = .members([
      "Effect": .text("Allow"), "Action": .array(actions.map { .text($0) }),
      "Resource": .array(resources.map { .text($0) }),
    ])
    return JSONValue.members(["Version": .text("2012-10-17"), "Statement": statement]).compact
  }
}

extension EnrolledUser {
  init(process: String, table: String, writes: Bool) {
    let reads: [String] = [
      "DescribeTable", "GetItem", "BatchGetItem", "Query", "Scan", "DescribeStream", "GetShardIterator", "GetRecords",
    ]
    let more: [String] =
      writes
      ? ["PutItem", "UpdateItem", "DeleteItem", "BatchWriteItem", "ConditionCheckItem"]
      : ["ListStreams"]
    let arn: String = "arn:aws:dynamodb:*:*:table/\(table)"
    self.init(
      name: Self.name(ofProcess: process), actions: (reads + more).map { "dynamodb:\($0)" },
      resources: [arn, "\(arn)/*"])
  }
}
