internal import ArgumentParser
internal import Gateway
internal import Markup
internal import OS
internal import ServiceKit

/// The gateway starts this for each report in HTML or RTF. It prints why the text is not certain, and the text after that
/// line. One of the two is empty.
struct MarkupProcess: ParsableCommand {
  static let configuration = CommandConfiguration(commandName: "markup")

  func run() throws {
    let bytes = try InputFile(argument: "-").read(bytesMax: MarkupProgram.bytesMax + 1)
    try Files.write(Array(try answer(to: bytes).utf8), to: 1, "standard output")
  }

  private func answer(to bytes: [UInt8]) throws -> String {
    let runner = FilterRunner(secondsMax: MarkupProgram.secondsMax)
    do {
      return try "\n" + ReportMarkup.text(of: bytes) { try runner.run(ReportMarkup.unrtf, on: $0) }
    } catch let reason as UnreadMarkup {
      return reason.rawValue
    } catch FilterRunner.Failure.interrupted {
      throw ExitCode(FilterRunner.cannotStart)
    } catch let failure as FilterRunner.Failure {
      return MarkupProgram.reason(for: failure)
    }
  }
}
