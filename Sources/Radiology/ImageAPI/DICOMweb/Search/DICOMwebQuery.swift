internal import ImageKit
internal import ImageStore
internal import WebService

/// The parameters of a search. None is ignored.
struct DICOMwebQuery {
  static let resultsMax = 10_000

  /// An attribute that is named twice may have either value.
  private var filters: [[DICOMTag]: [AttributeFilter]] = [:]
  /// The attributes to show besides the usual ones, with their VRs.
  private(set) var shown: [DICOMTag: String] = [:]
  private(set) var showsAll = false
  private(set) var offset = 0
  private(set) var limit = resultsMax
  private let dictionary: DICOMDictionary

  init(_ parameters: [(name: String, value: String)], dictionary: DICOMDictionary) throws {
    self.dictionary = dictionary
    let isFuzzy = parameters.contains { $0.name == "fuzzymatching" && $0.value.lowercased() == "true" }
    for (name, value) in parameters where !name.lowercased().hasPrefix("x-amz-") {
      switch name {
      case "fuzzymatching", "accept": continue
      case "offset": offset = try Self.count(value, of: name)
      case "limit": limit = min(try Self.count(value, of: name), Self.resultsMax)
      case "includefield":
        for field in value.split(separator: ",") { if field == "all" { showsAll = true } else { _ = try show(field) } }
      default:
        let path = try show(name[...])
        if value.allSatisfy({ $0 == "*" }) { continue }
        filters[path, default: []].append(
          try AttributeFilter(path: path, vr: vr(of: path[path.count - 1]), value: value, isFuzzy: isFuzzy))
      }
    }
  }

  /// Nil unless the search has exactly one.
  func filter(of tag: DICOMTag) -> AttributeFilter? { filters[[tag]].flatMap { $0.count == 1 ? $0[0] : nil } }

  func asks(for tag: DICOMTag) -> Bool { filters.keys.contains { $0[0] == tag } }

  /// Applies the conditions on these attributes.
  func passes(_ set: DICOMSet, on isKnown: (DICOMTag) -> Bool) -> Bool {
    filters.allSatisfy { path, choices in
      !isKnown(path[0]) || (path == [.studyTime] ? isInPeriod(set) : nil) ?? choices.contains { $0.passes(set) }
    }
  }

  /// Ranges of date and time together mean one period (PS3.18, 8.3.4.1.1). Nil without both.
  private func isInPeriod(_ set: DICOMSet) -> Bool? {
    guard case .range(let firstDay, let lastDay)? = filter(of: .studyDate)?.test,
      case .range(let start, let end)? = filter(of: .studyTime)?.test
    else { return nil }
    let moment = AttributeFilter.digits((set.text(.studyDate) ?? "") + (set.text(.studyTime) ?? ""))
    return AttributeFilter.isWithin(
      moment, from: firstDay.isEmpty ? "" : firstDay + start, to: lastDay.isEmpty ? "" : lastDay + end)
  }

  private mutating func show(_ name: Substring) throws -> [DICOMTag] {
    let path = try name.split(separator: ".", omittingEmptySubsequences: false).map { word in
      guard let tag = DICOMTag(digits: word) ?? dictionary.tags[String(word)] else {
        throw WebError.invalid("'\(word.prefix(64))' is no parameter, keyword or tag. Write PatientID or 00100020.")
      }
      return tag
    }
    shown[path[0]] = vr(of: path[0])
    return path
  }

  private func vr(of tag: DICOMTag) -> String { dictionary.entries[tag]?.vr ?? "UN" }

  private static func count(_ text: String, of name: String) throws -> Int {
    guard let count = UInt32(text) else { throw WebError.invalid("\(name) takes a whole number from 0.") }
    return Int(count)
  }
}
