internal import Items
internal import ServiceKit

/// A user that the holder of the key ring makes.
package struct EnrolledUser: Sendable {
  package var name: String
  var grants: [(actions: [String], resources: [String])]

  package static let administrator: EnrolledUser = EnrolledUser(
    name: KeyFolder.administrator, grants: [(["*"], ["*"])])

  static func name(ofProcess process: String) -> String { "gantry-\(process)" }

  package var policy: String {
    let statements = grants.map { actions, resources in
      JSONValue.members([
        "Effect": .text("Allow"), "Action": .array(actions.map { .text($0) }),
        "Resource": .array(resources.map { .text($0) }),
      ])
    }
    let statement = statements.count == 1 ? statements[0] : .array(statements)
    return JSONValue.members(["Version": .text("2012-10-17"), "Statement": statement]).compact
  }
}

extension EnrolledUser {
  init(process: String, rights: [TableRight]) {
    let reads: [String] = [
      "DescribeTable", "GetItem", "BatchGetItem", "Query", "Scan", "DescribeStream", "GetShardIterator", "GetRecords",
    ]
    name = Self.name(ofProcess: process)
    grants = rights.map { right in
      let (table, more) =
        switch right {
        case .read(let table): (table, ["ListStreams"])
        case .write(let table):
          (table, ["PutItem", "UpdateItem", "DeleteItem", "BatchWriteItem", "ConditionCheckItem"])
        }
      let arn = "arn:aws:dynamodb:*:*:table/\(table)"
      return ((reads + more).map { "dynamodb:\($0)" }, [arn, "\(arn)/*"])
    }
  }
}
