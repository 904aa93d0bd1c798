internal import Delegation
internal import ImageKit
internal import ImageStore

/// Names images for policies and the audit trail.
struct ImageAccess: Sendable {
  let region: String

  func arn(datastore: String, imageSet: String? = nil) -> String {
    "arn:aws:medical-imaging:\(region):000000000000:datastore/\(datastore)" + (imageSet.map { "/imageset/\($0)" } ?? "")
  }

  /// - Parameter patient: attributes that have the patient's id.
  func to(_ action: String, datastore: String, imageSet: String? = nil, patient: DICOMSet? = nil) -> DelegatedAccess {
    DelegatedAccess(
      action, arn: arn(datastore: datastore, imageSet: imageSet), bucket: datastore, key: patient.flatMap(key))
  }

  /// The patient's name in the audit trail.
  func key(of patient: DICOMSet) -> String? { patient.text(.patientID) }
}
