internal import ImageKit
internal import ImageStore

/// The attributes that stand above the instances: those of the index, and more from the same modules (PS3.3, C.7).
struct MetadataLevels {
  enum Level { case patient, study, series, instance }

  private static let ofPatient = """
    TypeOfPatientID PatientBirthTime OtherPatientIDs OtherPatientIDsSequence OtherPatientNames EthnicGroup \
    PatientComments ReferencedPatientSequence PatientIdentityRemoved DeidentificationMethod \
    DeidentificationMethodCodeSequence
    """
  private static let ofStudy = """
    PhysiciansOfRecord NameOfPhysiciansReadingStudy RequestingService ReferencedStudySequence ProcedureCodeSequence \
    AdmittingDiagnosesDescription PatientSize PatientWeight MedicalAlerts Allergies SmokingStatus PregnancyStatus \
    Occupation AdditionalPatientHistory AdmissionID
    """
  private static let ofSeries = """
    Laterality PerformingPhysicianName OperatorsName ReferencedPerformedProcedureStepSequence PatientPosition \
    PerformedProcedureStepID PerformedProcedureStepDescription PerformedProtocolCodeSequence FrameOfReferenceUID \
    PositionReferenceIndicator InstitutionName InstitutionAddress InstitutionalDepartmentName ManufacturerModelName \
    DeviceSerialNumber SoftwareVersions
    """

  let patient: DICOMSet
  let study: DICOMSet
  let series: DICOMSet

  init(_ attributes: DICOMSet, _ dictionary: DICOMDictionary) {
    func level(_ tags: [DICOMTag], _ keywords: String) -> DICOMSet {
      attributes.only(tags + keywords.split(separator: " ").compactMap { dictionary.tags[String($0)] })
    }
    patient = level(DICOMTag.ofPatient, Self.ofPatient)
    study = level(DICOMTag.ofStudy, Self.ofStudy)
    series = level(DICOMTag.ofSeries, Self.ofSeries)
  }

  static func level(of tag: DICOMTag, _ dictionary: DICOMDictionary) -> Level {
    var set = DICOMSet()
    set.set(tag, "UN", [])
    let levels = MetadataLevels(set, dictionary)
    let sets: [(Level, DICOMSet)] = [(.patient, levels.patient), (.study, levels.study), (.series, levels.series)]
    return sets.first { !$1.elements.isEmpty }?.0 ?? .instance
  }

  var all: DICOMSet { patient.completed(by: study).completed(by: series) }
}
