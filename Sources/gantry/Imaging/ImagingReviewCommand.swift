internal import ArgumentParser
internal import Bytes
internal import Records

struct ImagingReviewCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "review", abstract: "Lists the studies and steps that match no order, or decides about one.",
    discussion: """
      STUDY is an id from the list, or a Study Instance UID. SERIES is the id of doubtful series on the list.
      --dismiss and --undo take both. No decision changes the stored files.
      STEP is the id of a scanner's step on the list. --assign and --dismiss take it, for good.
      Examples:
        gantry imaging review
        gantry imaging review --assign STUDY --patient 4711 --order ACC7
        gantry imaging review --assign STUDY --patient 4711 --prior
        gantry imaging review --assign STEP --patient 4711 --order ACC7
        gantry imaging review --accept SERIES
        gantry imaging review --dismiss STUDY
        gantry imaging review --undo STUDY
      """)

  @OptionGroup var options: GatewayOptions
  @Option(help: ArgumentHelp("Give this study to orders, or to a patient.", valueName: "study")) var assign: String?
  @Option(help: ArgumentHelp("The record number or id of the patient.", valueName: "number"))
  var patient: String?
  @Option(
    help: ArgumentHelp(
      "An order's accession, filler or placer number, or its id. May be repeated.", valueName: "number"))
  var order: [String] = []
  @Flag(help: "Put the study into the patient's chart without an order.") var prior = false
  @Option(help: ArgumentHelp("Add these doubtful series to their study.", valueName: "series")) var accept: String?
  @Option(help: ArgumentHelp("Take this study off the list.", valueName: "study")) var dismiss: String?
  @Option(help: ArgumentHelp("Take this study out of its chart, or undo its dismissal.", valueName: "study"))
  var undo: String?
  @Flag(help: "Assign although name or date of birth differ, or the order is cancelled.") var force = false
  @OptionGroup var decider: DeciderOption
  @Flag(help: "Print the list as JSON, also after a decision.") var json = false

  func validate() throws {
    guard [assign, accept, dismiss, undo].compactMap(\.self).count <= 1 else {
      throw ValidationError("Give only one of --assign, --accept, --dismiss and --undo.")
    }
    guard (assign == nil) == (patient == nil), (assign == nil) == (order.isEmpty && !prior) else {
      throw ValidationError("--assign, --patient and --order go together. For a study without an order, give --prior.")
    }
    guard order.isEmpty || !prior else { throw ValidationError("Give either --order or --prior.") }
  }

  func run() async throws {
    try await options.withTable { _, table in
      let review = StudyReview(table, by: decider.name)
      if let outcome = try await decide(review), !json { return Terminal.print(outcome) }
      let columns = json ? StudyReview.allColumns : StudyReview.columns
      let rows = try await review.list(columns)
      if json { return AnswerPrinter.printJSON(rows, columns: columns, named: "studies") }
      AnswerPrinter.printTable(rows, columns: columns, ifEmpty: "no study waits for review")
    }
  }

  private func decide(_ review: StudyReview) async throws -> String? {
    if let assign, let patient {
      let name = try await review.assign(assign, toOrders: order, ofPatient: patient, isForced: force)
      if StudyReview.namesStep(assign) {
        return "The step counts for \(name.printable). It bills once it is completed."
      }
      let place = prior ? "chart" : order.count == 1 ? "order" : "orders"
      return "The study has joined the \(place) of \(name.printable). --undo \(assign) takes it off."
    }
    if let accept {
      return "The series count for \(try await review.accept(accept).printable). --undo \(accept) takes them off."
    }
    if let dismiss {
      try await review.dismiss(dismiss)
      if StudyReview.namesStep(dismiss) { return "The step is dismissed." }
      if StudyReview.namesSeries(dismiss) {
        return "The series stay out of their study. --undo \(dismiss) lists them again."
      }
      return "The study is dismissed, and its images stay. --undo \(dismiss) brings it back."
    }
    guard let undo else { return nil }
    let place = try await review.undo(undo).map { "matches the order \($0), and has joined it" } ?? "is on the list"
    if StudyReview.namesSeries(undo) {
      return "The series are judged anew. If they are still doubtful, the list gets them."
    }
    return "The study \(place). An order that it had begun stays in progress."
  }
}
