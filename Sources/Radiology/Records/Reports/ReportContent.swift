internal import HL7

/// The OBX and NTE segments of a message as observations.
struct ReportContent {
  /// Neighbouring segments that are lines of one observation.
  private struct Run {
    let identity: Observation
    var segments: [ObservationSegment] = []
    var comments: [String] = []
  }

  private(set) var observations: [Observation] = []
  private(set) var studyUID: String?
  private(set) var lacksDocument = false
  /// Whether it can stand in for an unsigned report. Measurements, comments and addenda alone cannot.
  private(set) var isSelfContained = false

  /// - Parameter marks: the texts that stand for filed documents.
  init(_ segments: [HL7Segment], marks: [Int: String], procedure: String? = nil, isSigned: Bool = false) throws {
    var runs = [Run(identity: Observation(role: .comment))]
    for segment in segments where segment.name != "OBX" || marks[segment.occurrence] != "" {
      if segment.name == "NTE" { runs[runs.count - 1].comments += segment[3].repetitions.compactMap(\.text) }
      let line = ObservationSegment(segment: segment, mark: marks[segment.occurrence])
      if segment.name == "OBX", line.uid == nil {
        let identity = line.identity(procedure: procedure)
        let isRenamed = runs.last?.segments.last?.segment[3][2].text != segment[3][2].text
        if runs.last?.identity != identity || isRenamed || runs.last?.comments != [] {
          runs.append(Run(identity: identity))
        }
        runs[runs.count - 1].segments.append(line)
      } else if !["NTE", "PRT"].contains(segment.name) {
        if segment.name == "OBX", line.namesStudy { studyUID = studyUID ?? line.uid }
        runs.append(Run(identity: Observation(role: .comment)))
      }
    }
    for run in runs { try add(run, isSigned: isSigned) }
    if !observations.contains(where: \.isBody), observations[.addendum].text != nil { isSelfContained = false }
    // The status U signs a value without repeating it.
    if runs.flatMap(\.segments).contains(where: { $0.status == "U" && $0.segment[5].isEmpty }) {
      isSelfContained = false
    }
    guard observations.text?.utf8.count ?? 0 <= RecordLimits.reportBytesMax else {
      throw HL7Fault(
        .dataType, at: HL7Place("OBX", field: 5), "the report has more than \(RecordLimits.reportBytesMax) bytes")
    }
  }

  /// Adds the text of another examination. This one keeps its own procedure and its own study.
  mutating func take(_ other: ReportContent) {
    let own = observations
    observations += other.observations.filter { new in
      !own.contains { $0 == new || ($0.isNamed && $0.hasCode(of: new)) }
    }
    lacksDocument = other.lacksDocument
    isSelfContained = other.isSelfContained
  }

  private mutating func add(_ run: Run, isSigned: Bool) throws {
    var observation = run.identity
    observation.text = try Self.text(of: run, isSigned: isSigned)
    let hasText = !observation.text.isEmpty
    // Some senders put the whole report under the name of its first section.
    if observation.role == .background, ReportHeading.all(in: observation.text).contains(where: \.beginsReading) {
      observation.role = .named
    }
    if observation.role == .addendum {
      // Addenda share their OBX-3, so a withdrawal finds one by its text.
      let sent = try run.segments.map { try $0.value() }.filter { !$0.isEmpty }
      observation.code = sent.isEmpty ? "" : String(RecordKey.digest(sent).prefix(4))
    } else if hasText, observation.role != .background, !run.segments.allSatisfy(\.isNumber) {
      isSelfContained = true
    }
    if hasText, run.segments.contains(where: { $0.isDocument && $0.mark == nil }) { lacksDocument = true }
    var comment = run.comments.isEmpty ? nil : "Comment: \(run.comments.joined(separator: "\n"))"
    if hasText, observation.role != .document, let own = comment.take() { observation.text += "\n\(own)" }
    if hasText || run.segments.contains(where: { $0.isWithdrawn || $0.segment[5].isNull }) {
      observations.append(observation)
    }
    if let comment { observations.append(Observation(role: .comment, text: comment)) }
  }

  private static func text(of run: Run, isSigned: Bool) throws -> String {
    let lines = run.segments.filter { !$0.isWithdrawn }
    guard let first = lines.first else { return "" }
    let remarks = lines.map { $0.remarks(isSigned: isSigned) }
    var text = try lines.indices.map { place in
      // A text often repeats its flag on every line.
      let isSilent = remarks[place].isEmpty || (!first.isNumber && remarks.dropFirst(place + 1).first == remarks[place])
      let value = try lines[place].value()
      return isSilent || value.isEmpty ? value : "\(value) (\(remarks[place].joined(separator: ", ")))"
    }.joined(separator: "\n")
    if text.allSatisfy(\.isWhitespace) { text = ["I": "pending", "X": "no result"][first.status] ?? "" }
    guard run.identity.isNamed, !text.isEmpty, let heading = first.heading else { return text }
    // Readers know a heading within the text, or the mark of a document, only at the beginning of a line.
    let needsOwnLine = first.mark != nil || ReportHeading.opens(text)
    return "\(heading):\(needsOwnLine ? "\n" : " ")\(text)"
  }
}
