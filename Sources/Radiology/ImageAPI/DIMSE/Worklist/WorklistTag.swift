internal import ImageKit

/// The attributes of worklists and performed steps (PS3.4, K.6 and F.7).
enum WorklistTag {
  static let characterSet: DICOMTag = 0x0008_0005
  static let referringPhysician: DICOMTag = 0x0008_0090
  static let codeValue: DICOMTag = 0x0008_0100
  static let codingScheme: DICOMTag = 0x0008_0102
  static let codeMeaning: DICOMTag = 0x0008_0104
  static let height: DICOMTag = 0x0010_1020
  static let weight: DICOMTag = 0x0010_1030
  static let medicalAlerts: DICOMTag = 0x0010_2000
  static let allergies: DICOMTag = 0x0010_2110
  static let pregnancyStatus: DICOMTag = 0x0010_21C0
  static let requestingPhysician: DICOMTag = 0x0032_1032
  static let procedureDescription: DICOMTag = 0x0032_1060
  static let procedureCodes: DICOMTag = 0x0032_1064
  static let patientState: DICOMTag = 0x0038_0500
  static let station: DICOMTag = 0x0040_0001
  static let startDate: DICOMTag = 0x0040_0002
  static let startTime: DICOMTag = 0x0040_0003
  static let stepDescription: DICOMTag = 0x0040_0007
  static let stepID: DICOMTag = 0x0040_0009
  static let stepStatus: DICOMTag = 0x0040_0020
  static let steps: DICOMTag = 0x0040_0100
  static let performedEndDate: DICOMTag = 0x0040_0250
  static let performedEndTime: DICOMTag = 0x0040_0251
  static let performedStatus: DICOMTag = 0x0040_0252
  static let performedRequests: DICOMTag = 0x0040_0270
  static let discontinuationReasons: DICOMTag = 0x0040_0281
  static let performedSeries: DICOMTag = 0x0040_0340
  static let procedureID: DICOMTag = 0x0040_1001
  static let reason: DICOMTag = 0x0040_1002
  static let priority: DICOMTag = 0x0040_1003
  static let placerNumber: DICOMTag = 0x0040_2016
  static let fillerNumber: DICOMTag = 0x0040_2017
}
