internal import Delegation
internal import FHIRKit
internal import FHIRModel

/// Names datastores for policies, and patients for the audit trail.
struct FHIRAccess: Sendable {
  let region: String

  func arn(datastore: String) -> String { "arn:aws:healthlake:\(region):000000000000:datastore/fhir/\(datastore)" }

  /// - Parameter patient: the id of a Patient.
  func to(_ action: String, datastore: String, patient: String? = nil) -> DelegatedAccess {
    DelegatedAccess(action, arn: arn(datastore: datastore), bucket: datastore, key: patient.map(FHIRService.auditKey))
  }

  /// The ids of the patients that a URL asks for. A count or an empty page tells something about them too.
  static func patients(type: String?, id: String?, query: [(name: String, value: String)]) -> [String] {
    let plainNames = ["patient", "subject", "patient._id", "subject._id"] + (type == "Patient" ? ["_id"] : [])
    let asked = query.flatMap { name, value in
      value.split(separator: ",").map(String.init).compactMap { text in
        if let key = ResourceKey(reference: text) { return key.type == "Patient" ? key.id : nil }
        return (plainNames.contains(name) || name.hasSuffix(":Patient")) && ResourceKey.isID(text) ? text : nil
      }
    }
    return (type == "Patient" ? [id].compactMap(\.self) : []) + asked.prefix(DelegatedOperation.accessesMax)
  }
}
