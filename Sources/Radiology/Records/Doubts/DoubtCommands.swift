package import Items
internal import OS

/// The commands that settle an entry of the ``DoubtList``.
package struct DoubtCommands: Sendable {
  /// A way to settle an entry. The user replaces its words in capitals.
  package struct Command: Sendable {
    package let purpose: String
    package let line: String
  }

  private let source: DoubtEntry.Source
  private let id: String
  private let kind: DoubtKind?
  private let fault: String?
  private let bucket: String?

  /// - Parameters:
  ///   - kind: of a chart's doubt.
  ///   - fault: of a kept message.
  ///   - bucket: where a kept message's documents belong.
  package init(
    _ source: DoubtEntry.Source, id: String, kind: DoubtKind? = nil, fault: String? = nil, bucket: String? = nil
  ) {
    self.source = source
    self.id = id
    self.kind = kind
    self.fault = fault
    self.bucket = bucket
  }

  /// What `gantry doubts show --json` and the board have.
  package func json(flags: String = "") -> JSONValue {
    .array(all(flags: flags).map { .members(["purpose": .text($0.purpose), "command": .text($0.line)]) })
  }

  /// - Parameter flags: name the table, and begin with a blank.
  package func all(flags: String) -> [Command] {
    let id = ShellWord.quoted(id)
    func command(_ words: String, _ purpose: String, output: String = "") -> Command {
      Command(purpose: purpose, line: "gantry \(words)\(flags)\(output)")
    }
    let dismissal = "doubts dismiss \(id)"
    switch source {
    case .chart:
      let ways = remedies.map { command("doubts apply \(id)\($0.options)", $0.purpose) }
      return ways + [command(dismissal, "leaves the chart as it is")]
    case .message:
      let resend = "hl7 resend \(id)" + (bucket.map { " --documents URL --bucket \(ShellWord.quoted($0))" } ?? "")
      let identities = [
        command("\(resend) --same-patient", "applies it to the patient who has its number"),
        command("\(resend) --new-patient", "gives its patient a new chart"),
      ]
      return (isAboutPatientNumber ? identities : []) + [
        command("hl7 kept \(id)", "saves it, so that you can correct it", output: " > message.hl7"),
        command("\(resend) --file message.hl7", "applies the corrected message"),
        command(resend, "applies it as it is, if the cause has gone"),
        command(dismissal, "deletes it"),
      ]
    case .conflict:
      return [command(dismissal, "says that they are two people")]
    case .study where StudyReview.namesSeries(self.id):
      return [
        command("imaging review --accept \(id)", "adds the series to their study"),
        command(dismissal, "keeps them out of it"),
      ]
    case .study:
      let assign = "imaging review --assign \(id) --patient NUMBER"
      let prior = command("\(assign) --prior", "puts it into a chart without an order")
      return [command("\(assign) --order ACCESSION", "gives it to an order")]
        + (StudyReview.namesStep(self.id) ? [] : [prior]) + [command(dismissal, "takes it off the list")]
    }
  }

  private var remedies: [(options: String, purpose: String)] {
    guard let kind, let remedy = kind.remedy else { return [] }
    return switch kind {
    case .noPrice: [("", "bills the examination by the price list"), (" --amount AMOUNT", "bills it at this amount")]
    case .unpricedContrast:
      [("", "bills the contrast by the price list"), (" --amount AMOUNT --code CODE", "bills it at this amount")]
    default: [("", remedy)]
    }
  }

  /// A fault begins with its place, and PID-3 holds the patient's numbers.
  private var isAboutPatientNumber: Bool { fault?.contains(/^PID(\(\d+\))?-3:/) == true }
}
