/// The attributes that the index knows.
extension DICOMTag {
  package static let patientName: Self = 0x0010_0010
  package static let patientID: Self = 0x0010_0020
  package static let issuerOfPatientID: Self = 0x0010_0021
  package static let issuerOfPatientIDQualifiersSequence: Self = 0x0010_0024
  package static let patientBirthDate: Self = 0x0010_0030
  package static let patientSex: Self = 0x0010_0040
  package static let studyInstanceUID: Self = 0x0020_000D
  package static let studyDate: Self = 0x0008_0020
  package static let studyTime: Self = 0x0008_0030
  package static let accessionNumber: Self = 0x0008_0050
  package static let issuerOfAccessionNumberSequence: Self = 0x0008_0051
  package static let referringPhysicianName: Self = 0x0008_0090
  package static let studyID: Self = 0x0020_0010
  package static let studyDescription: Self = 0x0008_1030
  package static let timezoneOffsetFromUTC: Self = 0x0008_0201
  package static let patientAge: Self = 0x0010_1010
  package static let seriesInstanceUID: Self = 0x0020_000E
  package static let modality: Self = 0x0008_0060
  package static let seriesNumber: Self = 0x0020_0011
  package static let seriesDescription: Self = 0x0008_103E
  package static let seriesDate: Self = 0x0008_0021
  package static let seriesTime: Self = 0x0008_0031
  package static let bodyPartExamined: Self = 0x0018_0015
  package static let protocolName: Self = 0x0018_1030
  package static let stationName: Self = 0x0008_1010
  package static let manufacturer: Self = 0x0008_0070
  package static let performedProcedureStepStartDate: Self = 0x0040_0244
  package static let performedProcedureStepStartTime: Self = 0x0040_0245
  package static let requestAttributesSequence: Self = 0x0040_0275
  package static let sopClassUID: Self = 0x0008_0016
  package static let sopInstanceUID: Self = 0x0008_0018
  package static let instanceNumber: Self = 0x0020_0013
  package static let rows: Self = 0x0028_0010
  package static let columns: Self = 0x0028_0011
  package static let bitsAllocated: Self = 0x0028_0100
  package static let numberOfFrames: Self = 0x0028_0008
  package static let availableTransferSyntaxUID: Self = 0x0008_3002

  package static let ofPatient: [Self] = [
    .patientName, .patientID, .issuerOfPatientID, .issuerOfPatientIDQualifiersSequence, .patientBirthDate, .patientSex,
  ]
  package static let ofStudy: [Self] = [
    .studyInstanceUID, .studyDate, .studyTime, .accessionNumber, .issuerOfAccessionNumberSequence,
    .referringPhysicianName, .studyID, .studyDescription, .timezoneOffsetFromUTC, .patientAge,
  ]
  package static let ofSeries: [Self] = [
    .seriesInstanceUID, .modality, .seriesNumber, .seriesDescription, .seriesDate, .seriesTime, .bodyPartExamined,
    .protocolName, .stationName, .manufacturer, .performedProcedureStepStartDate, .performedProcedureStepStartTime,
    .requestAttributesSequence,
  ]
  package static let ofInstance: [Self] = [
    .sopClassUID, .sopInstanceUID, .instanceNumber, .rows, .columns, .bitsAllocated, .numberOfFrames,
    .availableTransferSyntaxUID,
  ]
}
