internal import ArgumentParser
internal import Glibc

/// Who is named in the audit entry of a decision.
struct DeciderOption: ParsableArguments {
  private static let nameLengthMax = 200

  @Option(help: ArgumentHelp("Who decides, for gantry doubts log. Default: the Unix user.", valueName: "name"))
  var by: String?

  var name: String {
    if let by { return by }
    guard let user = getpwuid(getuid())?.pointee.pw_name else { return "uid \(getuid())" }
    return String(cString: user)
  }

  func validate() throws {
    guard let by else { return }
    if by.allSatisfy(\.isWhitespace) || by.unicodeScalars.count > Self.nameLengthMax {
      throw ValidationError("--by takes a name of 1 to \(Self.nameLengthMax) characters.")
    }
  }
}
