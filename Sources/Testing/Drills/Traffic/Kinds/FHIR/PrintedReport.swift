internal import Glibc
internal import OS

/// Reads a report's PDF with poppler.
enum PrintedReport {
  private static let reader = Program(executable: "pdftotext", arguments: ["-", "-"])

  static func checkProgram() throws {
    guard Program.canRun(reader.executable) else {
      throw DrillError("journeys_complete reads PDFs with pdftotext; install poppler-utils")
    }
  }

  /// Empty if the file is damaged. It blocks.
  static func text(of pdf: [UInt8]) throws -> String {
    let files = [tmpfile(), tmpfile()].compactMap(\.self)
    defer { for file in files { fclose(file) } }
    guard files.count == 2 else { throw CommandError.system("cannot make a temporary file", errno) }
    let (input, output) = (fileno(files[0]), fileno(files[1]))
    try Files.write(pdf, to: input, "a temporary file")
    lseek(input, 0, SEEK_SET)
    let pid = try reader.spawn(input: .descriptor(input), output: .descriptor(output), errors: .nothing)
    return Termination.wait(for: pid) == 0 ? Files.text("/proc/self/fd/\(output)") ?? "" : ""
  }
}
