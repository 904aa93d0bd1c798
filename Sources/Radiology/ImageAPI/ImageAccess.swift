internal import Delegation
internal import ImageKit

/// Names images for policies and the audit trail.
struct ImageAccess: Sendable {
  /// DICOM allows 64 characters. A file with a huge id must not make its request too large to record.
  private static let keyScalarsMax = 256

  let region: String

  func arn(datastore: String, imageSet: String? = nil) -> String {
    "arn:aws:medical-imaging:\(region):000000000000:datastore/\(datastore)" + (imageSet.map { "/imageset/\($0)" } ?? "")
  }

  /// - Parameter patient: attributes that have the patient's id.
  func to(_ action: String, datastore: String, imageSet: String? = nil, patient: DICOMSet? = nil) -> DelegatedAccess {
    DelegatedAccess(
      action, arn: arn(datastore: datastore, imageSet: imageSet), bucket: datastore, key: patient.flatMap(key))
  }

  /// Stands for the patient in the audit trail. Policies do not see it.
  func key(of patient: DICOMSet) -> String? {
    (patient.text(.patientID) ?? patient.text(.studyInstanceUID)).map {
      String($0.unicodeScalars.prefix(Self.keyScalarsMax))
    }
  }
}
