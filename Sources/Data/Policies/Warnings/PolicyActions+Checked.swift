/// The actions that a coordinator or a service asks the policies about. A policy that names a new action needs it here.
extension PolicyActions {
  /// DynamoDB asks its own role for these. Here, replication needs no right.
  private static let neverAsked = names("ReadDataForReplication ReplicateSettings WriteDataForReplication")

  /// By service, in lower case.
  static let checked: [String: Set<Substring>] = [
    "dynamodb": known.subtracting(neverAsked),
    "sts": names("AssumeRole TagSession"),
    "cloudwatch": names("GetInsightRuleReport"),
    "application-autoscaling": names(
      """
      DeleteScalingPolicy DeregisterScalableTarget DescribeScalableTargets DescribeScalingPolicies PutScalingPolicy
      RegisterScalableTarget
      """),
    "gantry": names(
      """
      ActAsRoot AddKey CheckRequests CreatePrincipal DeletePrincipal ExpireKeys GetPrincipal ListPrincipals ListRecords
      RevokeKeys UpdatePrincipal
      """),
    "s3": names(
      """
      AbortMultipartUpload CreateBucket DeleteBucket DeleteObject DeleteObjectTagging GetBucketCORS GetBucketLocation
      GetBucketTagging GetBucketVersioning GetLifecycleConfiguration GetObject GetObjectAttributes GetObjectTagging
      ListAllMyBuckets ListBucket ListBucketMultipartUploads ListBucketVersions ListMultipartUploadParts PutBucketCORS
      PutBucketTagging PutLifecycleConfiguration PutObject PutObjectTagging RestoreObject
      """),
    "medical-imaging": names(
      """
      CopyImageSet CreateDatastore DeleteDatastore DeleteImageSet GetDatastore GetDICOMBulkdata GetDICOMImportJob
      GetDICOMInstance GetDICOMInstanceFrames GetDICOMInstanceMetadata GetDICOMSeriesMetadata GetImageFrame GetImageSet
      GetImageSetMetadata ListDatastores ListDICOMImportJobs ListImageSetVersions ListTagsForResource ReadWorklist
      ReportProcedureStep SearchDICOMInstances SearchDICOMSeries SearchDICOMStudies SearchImageSets StartDICOMImportJob
      StoreDICOM StoreDICOMStudy TagResource UntagResource UpdateImageSetMetadata
      """),
    "healthlake": names(
      """
      CancelFHIRExportJobWithDelete CreateFHIRDatastore CreateResource DeleteFHIRDatastore DeleteResource
      DescribeEraseJob DescribeFHIRDatastore DescribeFHIRExportJob DescribeFHIRExportJobWithGet DescribeFHIRImportJob
      EraseResource GetCapabilities GetExportedFile GetHistoryByResourceId ListFHIRDatastores ListFHIRExportJobs
      ListFHIRImportJobs ListTagsForResource ProcessBundle ReadResource Reindex SearchEverything SearchWithGet
      SearchWithPost StartFHIRExportJob StartFHIRExportJobWithGet StartFHIRExportJobWithPost StartFHIRImportJob
      TagResource UntagResource UpdateResource ValidateResource VersionReadResource
      """),
  ]

  private static let checkedNames: [[UInt8]] = checked.flatMap { service, actions in
    actions.map { Array("\(service):\($0)".utf8) }
  }

  static func isChecked(_ pattern: WildcardPattern) -> Bool {
    let work = PolicyEvaluation { _ in [] }
    return checkedNames.contains { pattern.matches($0, work) }
  }

  /// The action whose `Deny` also covers this one, both in lower case. `$export` is a second way to do an export job.
  static func generalName(of action: String) -> String? {
    switch action {
    case "healthlake:startfhirexportjobwithget", "healthlake:startfhirexportjobwithpost":
      "healthlake:startfhirexportjob"
    case "healthlake:describefhirexportjobwithget": "healthlake:describefhirexportjob"
    default: nil
    }
  }
}
