/// The segments of a message, or of a group within one.
public struct HL7Message: Sendable {
  public private(set) var segments: [HL7Segment] = []
  /// Says so if the character set was guessed.
  public private(set) var warning: String?
  /// Whether Latin-1 was taken for lack of a named set.
  public private(set) var isCharacterSetGuessed = false

  /// - Parameters:
  ///   - bytes: one of ``HL7Batch/messages``.
  ///   - characterSet: overrides MSH-18.
  public init(_ bytes: [UInt8], characterSet: HL7CharacterSet?) throws(HL7Fault) {
    let header: HL7Segment = try HL7Segment(header: bytes)
    var syntax: HL7Syntax = header.syntax
    if let characterSet {
      syntax.characterSet = characterSet
    } else {
      (syntax.characterSet, warning) = try HL7CharacterSet.choose(for: bytes, declared: header[18])
      isCharacterSetGuessed = warning != nil && syntax.characterSet == .western
    }
    // Decoding comes first: in East Asian sets the second byte of a character may look like a delimiter.
    let (text, isWhole): ([UInt8], Bool) = syntax.characterSet.decode(bytes)
    try read(text, syntax)
    guard isWhole else {
      let place: HL7Place = segments.last.map { $0[$0.lastField].place } ?? HL7Place("MSH")
      throw HL7Fault(.dataType, at: place, "a byte is not of the character set; set characterSet for this sender")
    }
  }

  private init(segments: [HL7Segment]) { self.segments = segments }

  private mutating func read(_ text: [UInt8], _ syntax: HL7Syntax) throws(HL7Fault) {
    var counts: [String: Int] = [:]
    for line: ArraySlice<UInt8> in text.split(separator: 0x0D, maxSplits: HL7Limits.segmentsMax) {
      guard segments.count < HL7Limits.segmentsMax else {
        throw HL7Fault(.segmentSequence, at: HL7Place("MSH"), "there are more than \(HL7Limits.segmentsMax) segments")
      }
      var segment: HL7Segment = HL7Segment(line, syntax)
      guard HL7Segment.isName(segment.fields[0]) else {
        let place: HL7Place = HL7Place(segments.last?.name ?? "MSH", occurrence: segments.last?.occurrence ?? 1)
        throw HL7Fault(.segmentSequence, at: place, "the next line is no segment; is there a line break in a field?")
      }
      segment.occurrence = counts[segment.name, default: 0] + 1
      counts[segment.name] = segment.occurrence
      try refuseInnerHeader(of: segment)
      segments.append(segment)
    }
  }

  /// Joined files have one if the first lacks its last line end. So have logs with a time before each message.
  private func refuseInnerHeader(of segment: HL7Segment) throws(HL7Fault) {
    let marks: ArraySlice<UInt8> = segment.syntax.delimiters[1...3]
    for field: Int in 1..<segment.fields.count where segment.fields[field].starts(with: marks) {
      let name: String = String(decoding: segment.fields[field - 1].suffix(3), as: UTF8.self)
      guard ["MSH", "FHS", "BHS"].contains(name) else { continue }
      throw segment[field - 1].fault(.segmentSequence, "another \(name) begins here; put it on a line of its own")
    }
  }

  /// The first segment of this name. If there is none, one with empty fields.
  public subscript(name: String) -> HL7Segment {
    segments.first { $0.name == name } ?? HL7Segment(ArraySlice(name.utf8), HL7Syntax())
  }

  /// The message with codes in the place of a sender's own words, which are given in capitals.
  public func translating(_ codes: [HL7FieldPath: [String: String]]) -> HL7Message {
    var result = self
    for (path, words) in codes {
      for index in segments.indices { result.segments[index].translate(path, by: words) }
    }
    return result
  }

  package func removing(_ others: [HL7Segment]) -> HL7Message {
    let places = Dictionary(grouping: others, by: \.name).mapValues { Set($0.map(\.occurrence)) }
    return HL7Message(segments: segments.filter { places[$0.name]?.contains($0.occurrence) != true })
  }

  public func has(_ name: String) -> Bool { segments.contains { $0.name == name } }

  /// The groups that begin with a segment of this name. There must be one at least.
  public func groups(of name: String) throws(HL7Fault) -> [HL7Message] {
    let starts: [Int] = segments.indices.filter { segments[$0].name == name }
    if starts.isEmpty { throw HL7Fault(.segmentSequence, at: HL7Place(name), "the segment is missing") }
    return zip(starts, starts.dropFirst() + [segments.count]).map { HL7Message(segments: Array(segments[$0..<$1])) }
  }

  /// A group for each ORC, and for each OBR that has no ORC of its own.
  public var orders: [HL7Message] {
    var groups: [HL7Message] = []
    for segment: HL7Segment in segments {
      if segment.name == "ORC" || (segment.name == "OBR" && groups.last?.has("OBR") != false) {
        groups.append(HL7Message(segments: []))
      }
      if !groups.isEmpty { groups[groups.count - 1].segments.append(segment) }
    }
    return groups
  }
}
