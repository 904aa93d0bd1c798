internal import ArgumentParser
internal import Bytes
internal import Gateway
internal import HL7
internal import Senders

struct ConsentCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "consent", abstract: "Files a scanned consent form in a patient's chart, through a gateway.",
    discussion: """
      The gateway needs a document store. The same file is filed once for each order.
      Examples:
        gantry hl7 consent scan.pdf --mrn 4711 --authority GENERAL --born 1970-01-02
        gantry hl7 consent scan.pdf --mrn 4711 --authority GENERAL --born 1970-01-02 --withdraw
      """)

  @Argument(help: "A PDF, PNG, JPEG or TIFF; - is standard input.") var file: String
  @Option(help: "The record number of a known patient.") var mrn: String
  @Option(help: "Who assigned that number.") var authority: String
  @Option(help: ArgumentHelp("The date of birth. It catches a mistyped number.", valueName: "YYYY-MM-DD"))
  var born: String
  @Option(help: "The accession number of the form's order.") var accession: String?
  @Option(help: "What the chart calls it.") var title = "Consent form"
  @Flag(help: "Mark the form from this file as withdrawn. It stays in the chart.") var withdraw = false
  @OptionGroup var options: SendingOptions

  func run() async throws {
    let day = born.filter(\.isNumber)
    guard HL7Time(day, in: .utc)?.day(in: .utc) == born else {
      throw ValidationError("--born takes a date such as 1970-01-02.")
    }
    var message = try ConsentMessage(path: file)
    (message.title, message.accession, message.withdraws) = (title, accession, withdraw)
    try await options.send([message.bytes(recordNumber: mrn, authority: authority, born: day)])
    if options.json { return }
    let place = accession.map { "for the order \($0)" } ?? (withdraw ? "for all orders" : "without an order")
    Terminal.print(
      "\(withdraw ? "Withdrew" : "Filed") \(file) as a consent form of patient \(mrn), \(place).".printable)
  }
}
