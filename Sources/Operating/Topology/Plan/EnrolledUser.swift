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
    self.init(name: Self.name(ofProcess: process), grants: rights.map(\.grant))
  }
}

extension TableRight {
  fileprivate typealias Grant = (actions: [String], resources: [String])

  private static let bucketWrites = [
    "CreateBucket", "PutObject", "GetLifecycleConfiguration", "PutLifecycleConfiguration",
  ]

  fileprivate var grant: Grant {
    switch self {
    case .read(let name): Self.table(name, ["ListStreams"])
    case .write(let name):
      Self.table(name, ["PutItem", "UpdateItem", "DeleteItem", "BatchWriteItem", "ConditionCheckItem"])
    case .readBucket(let name): Self.bucket(name, [])
    case .writeBucket(let name): Self.bucket(name, Self.bucketWrites)
    case .ownBucket(let name):
      Self.bucket(name, Self.bucketWrites + ["DeleteObject", "AbortMultipartUpload", "RestoreObject"])
    case .listBackups: (["dynamodb:ListBackups"], ["*"])
    case .awaitArchive(let name): (["dynamodb:DescribeContinuousBackups"], ["arn:aws:dynamodb:*:*:table/\(name)"])
    case .guardService(let name): (["gantry:CheckRequests"], ["arn:aws:\(name):::*"])
    case .importFromBuckets: Self.bucket("*", [])
    case .writeJobResults(let kind): (["s3:PutObject"], ["arn:aws:s3:::*/*-\(kind)-*/*"])
    case .readImages: Self.images([])
    case .writeImages: Self.images(["StoreDICOM*"])
    }
  }

  private static func table(_ name: String, _ more: [String]) -> Grant {
    let reads = [
      "DescribeTable", "GetItem", "BatchGetItem", "Query", "Scan", "DescribeStream", "GetShardIterator", "GetRecords",
    ]
    let arn = "arn:aws:dynamodb:*:*:table/\(name)"
    return ((reads + more).map { "dynamodb:\($0)" }, [arn, "\(arn)/*"])
  }

  private static func images(_ more: [String]) -> Grant {
    ((["Get*", "List*", "Search*"] + more).map { "medical-imaging:\($0)" }, ["*"])
  }

  private static func bucket(_ name: String, _ more: [String]) -> Grant {
    ((["GetObject", "ListBucket"] + more).map { "s3:\($0)" }, ["arn:aws:s3:::\(name)", "arn:aws:s3:::\(name)/*"])
  }
}
