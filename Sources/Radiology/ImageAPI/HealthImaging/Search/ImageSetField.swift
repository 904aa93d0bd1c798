internal import DatastoreKit
internal import ImageKit
internal import ImageStore
internal import Items
internal import WebService

/// What a search filters and sorts by. Each value becomes a text that compares as the value does.
enum ImageSetField: String, CaseIterable {
  case patient = "DICOMPatientId"
  case accession = "DICOMAccessionNumber"
  case studyID = "DICOMStudyId"
  case study = "DICOMStudyInstanceUID"
  case series = "DICOMSeriesInstanceUID"
  case studyTime = "DICOMStudyDateAndTime"
  case createdAt, updatedAt, isPrimary

  static let ordered: [Self] = [.updatedAt, .createdAt, .studyTime]
  /// As on the index's lists.
  static let unknownDate = "00000000"

  /// Nil if it needs the series.
  func value(study: DICOMSet, series: SeriesRecord?) -> String? {
    switch self {
    case .patient: study.text(.patientID) ?? ""
    case .accession: study.text(.accessionNumber) ?? ""
    case .studyID: study.text(.studyID) ?? ""
    case .study: study.text(.studyInstanceUID) ?? ""
    case .studyTime: Self.moment(study.text(.studyDate) ?? "", study.text(.studyTime) ?? "")
    case .isPrimary: "\(series?.place.isPrimary ?? true)"
    case .series: series.map { DICOMSet().edited(by: $0.place.edits).text(.seriesInstanceUID) ?? $0.place.uid }
    case .createdAt: series?.createdAtMs.sortableDigits
    case .updatedAt: series?.updatedAtMs.sortableDigits
    }
  }

  func value(asked members: BodyMembers) throws -> String {
    let json = members.json.member(rawValue) ?? .null
    switch self {
    case .patient, .accession, .studyID, .study, .series: return try members.text(rawValue)
    case .studyTime:
      return try Self.moment(BodyMembers(json, of: rawValue, taking: ["DICOMStudyDate", "DICOMStudyTime"]))
    case .isPrimary:
      guard let flag = json.bool else { throw WebError.invalid("isPrimary must be true or false.") }
      return "\(flag)"
    case .createdAt, .updatedAt:
      guard let seconds = json.double, let ms = Int(exactly: (seconds * 1_000).rounded()) else {
        throw WebError.invalid("\(rawValue) must be a time in seconds since 1970.")
      }
      return ms.sortableDigits
    }
  }

  private static func moment(_ asked: BodyMembers) throws -> String {
    let date = try asked.text("DICOMStudyDate")
    let time = asked.has("DICOMStudyTime") ? try asked.text("DICOMStudyTime") : ""
    guard date.wholeMatch(of: /[0-9]{8}/) != nil, time.wholeMatch(of: /([0-9]{2}){0,3}|[0-9]{6}\.[0-9]{1,6}/) != nil
    else {
      throw WebError.invalid("DICOMStudyDate must be YYYYMMDD, and DICOMStudyTime must be HHMMSS.FFFFFF or less.")
    }
    return moment(date, time)
  }

  /// 20 digits. Old devices put signs between the numbers.
  private static func moment(_ date: String, _ time: String) -> String {
    let digits = [date, time + "000000000000"].map { $0.filter { $0.isASCII && $0.isNumber } }
    return (digits[0].count == unknownDate.count ? digits[0] : unknownDate) + digits[1].prefix(12)
  }
}
