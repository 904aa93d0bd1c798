package import ImageKit

/// DCMTK's list of the standard's attributes.
package struct DICOMDictionary: Sendable {
  package private(set) var tags: [String: DICOMTag] = [:]
  package private(set) var entries: [DICOMTag: (keyword: String, vr: String, isList: Bool)] = [:]

  /// - Parameter lines: a tag, its keyword, its VR, and its highest number of values or `n`, with spaces between them.
  init(_ lines: [UInt8]) {
    for line in lines.split(separator: UInt8(ascii: "\n")) {
      let words = line.split(separator: UInt8(ascii: " ")).map { String(decoding: $0, as: UTF8.self) }
      guard words.count == 4, let tag = DICOMTag(digits: words[0]) else { continue }
      (tags[words[1]], entries[tag]) = (tag, (words[1], words[2], words[3] != "1"))
    }
  }
}
