import DataAPI
package import Delegation
import Settings

/// A rule is about documents only if it names an operation of S3, or an error that only S3 has.
extension ErrorRule {
  private static let allOfS3 = "s3:*"

  static let s3Operations =
    """
    \(allOfS3) AbortMultipartUpload CompleteMultipartUpload CopyObject CreateBucket CreateMultipartUpload DeleteBucket
    DeleteBucketLifecycle DeleteBucketTagging DeleteObject DeleteObjectTagging DeleteObjects
    GetBucketLifecycleConfiguration GetBucketLocation GetBucketTagging GetBucketVersioning GetObject GetObjectTagging
    HeadBucket HeadObject ListBuckets ListMultipartUploads ListObjectVersions ListObjects ListObjectsV2 ListParts
    PutBucketLifecycleConfiguration PutBucketTagging PutObject PutObjectTagging RestoreObject UploadPart UploadPartCopy
    """.split(whereSeparator: \.isWhitespace).map(String.init)

  var isAboutS3: Bool { isOnlyForS3 || operations.contains(where: Self.s3Operations.contains) }

  /// Whether S3 can have the rule's error.
  var fitsS3: Bool {
    [.delay, .disconnectBefore, .disconnectAfter, .errorAfter].contains(effect) || error == "InternalServerError"
      || ServiceErrorNames.statusesOfS3[error] != nil
  }

  fileprivate func covers(_ question: AccessQuestion) -> Bool {
    let (operation, access) = (question.request.operation, question.request.accesses.first)
    let key = access?.key ?? question.conditions["prefix"]
    return (operations.isEmpty || operations.contains(operation) || operations.contains(Self.allOfS3))
      && covers(table: question.bucket ?? "") && keyPrefix.map { key?.utf8.starts(with: $0.utf8) == true } != false
  }
}

extension Interceptor: DelegatedRules {
  package func injections(for question: AccessQuestion) async -> [AccessVerdict.Injection]? {
    let entries = rules.withBook { $0.inForce(at: $1) }.filter(\.rule.isAboutS3)
    guard question.request.service == "s3", !entries.isEmpty else { return nil }
    let key = question.request.accessKey ?? EmulationSettings.defaultAccessKey
    let matching = entries.filter {
      $0.rule.covers(region: settings.region, accessKey: key) && $0.rule.covers(question)
    }
    var chosen: [AccessVerdict.Injection] = []
    for stage in RuleStage.allCases where question.appliesErrorRules {
      for entry in matching where entry.rule.stage == stage {
        guard await claim(entry) else { continue }
        rules.withBook { book, _ in book.countInjection(entry.id) }
        chosen.append(.init(rule: entry.id, error: entry.rule.error, delayMs: entry.rule.delayMs))
        break
      }
    }
    return chosen
  }

  private func claim(_ entry: RuleEntry) async -> Bool {
    guard rules.withBook({ $0.draw(entry.id, at: $1) }) != nil else { return false }
    if entry.rule.calls == nil { return true }
    return entry.owner == rules.life ? rules.withBook { $0.grant(entry.id, at: $1) } : await rules.askOwner(of: entry)
  }
}
