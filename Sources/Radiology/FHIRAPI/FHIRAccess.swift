internal import Delegation
internal import FHIRKit

/// Names datastores for policies, and patients for the audit trail.
struct FHIRAccess: Sendable {
  let region: String

  func arn(datastore: String) -> String { "arn:aws:healthlake:\(region):000000000000:datastore/fhir/\(datastore)" }

  /// - Parameter patient: the id of a Patient.
  func to(_ action: String, datastore: String, patient: String? = nil) -> DelegatedAccess {
    DelegatedAccess(action, arn: arn(datastore: datastore), bucket: datastore, key: patient.map(key))
  }

  /// A patient of the department has its partition key, so one search of the trail finds both.
  func key(ofPatient id: String) -> String {
    id.hasPrefix(FHIRSettings.derivedPrefix) ? "PATIENT#\(id.dropFirst(FHIRSettings.derivedPrefix.count))" : id
  }
}
