internal import DatastoreKit
internal import DocumentKit
internal import ImageKit
internal import ImageStore
internal import Items

struct FoundImageSet: Sendable {
  private static let studyTags: [(String, DICOMTag)] = [
    ("PatientId", .patientID), ("PatientName", .patientName), ("PatientBirthDate", .patientBirthDate),
    ("PatientSex", .patientSex), ("StudyInstanceUID", .studyInstanceUID), ("StudyId", .studyID),
    ("StudyDescription", .studyDescription), ("AccessionNumber", .accessionNumber), ("StudyDate", .studyDate),
    ("StudyTime", .studyTime),
  ]
  private static let seriesTags: [(String, DICOMTag)] = [
    ("SeriesInstanceUID", .seriesInstanceUID), ("SeriesModality", .modality), ("SeriesBodyPart", .bodyPartExamined),
  ]

  let study: DICOMSet
  let series: SeriesRow
  let seriesOfStudy: Int
  let instancesOfStudy: Int

  func summary() throws -> JSONValue {
    let own = try series.attributes()
    let number = own.text(.seriesNumber).flatMap { Int32($0) }
    let tags = JSONValue.object(members(Self.studyTags, of: study) + members(Self.seriesTags, of: own)).setting([
      "DICOMSeriesNumber": number.map { .integer($0) }, "DICOMNumberOfStudyRelatedSeries": .integer(seriesOfStudy),
      "DICOMNumberOfStudyRelatedInstances": .integer(instancesOfStudy),
    ])
    return .members([
      "imageSetId": .text(series.value.place.imageSet), "version": .integer(series.value.version.number),
      "createdAt": .timestamp(ms: series.value.createdAtMs), "updatedAt": .timestamp(ms: series.value.updatedAtMs),
      "isPrimary": .bool(series.value.place.isPrimary), "DICOMTags": tags,
    ])
  }

  private func members(_ tags: [(String, DICOMTag)], of set: DICOMSet) -> [JSONValue.Member] {
    tags.compactMap { name, tag in set.text(tag).map { .init(name: Array("DICOM\(name)".utf8), value: .text($0)) } }
  }
}
