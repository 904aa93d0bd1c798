internal import ServiceKit

/// Runs poppler and Tesseract for one document. All calls block.
struct ReadingPrograms {
  private static let packages = ["setpriv": "util-linux", "prlimit": "util-linux", "tesseract": "tesseract-ocr"]

  private let runner = FilterRunner(secondsMax: CodingLimits.readingSecondsMax)

  func run(_ command: [String], on input: [UInt8] = []) throws(CodingFailure) -> [UInt8] {
    do { return try runner.run(command, on: input) } catch {
      switch error {
      case .missing(let name):
        throw .passing("\(name) is missing. Install the package \(Self.packages[name] ?? "poppler-utils").")
      case .interrupted(let end): throw .passing("\(end).")
      case .failed(let end): throw .lasting("The file is damaged, too large or locked by a password: \(end).")
      case .tooMuchOutput: throw .tooLarge("text", bytesMax: CodingLimits.textBytesMax)
      case .tooSlow: throw .lasting("Reading the document took over \(CodingLimits.readingSecondsMax) s.")
      }
    }
  }

  func text(_ command: [String], on input: [UInt8] = []) throws -> String {
    String(decoding: try run(command, on: input), as: UTF8.self)
  }
}
