/// Words of commands that people copy into a shell.
public enum ShellWord {
  private static let plainSigns = Array("_-./,:@%+=".utf8)

  /// The text as one word: in quotes, unless it only has characters that mean nothing to a shell.
  public static func quoted(_ text: String) -> String {
    let isPlain = text.utf8.allSatisfy { byte in
      (0x30...0x39).contains(byte) || (0x41...0x5A).contains(byte) || (0x61...0x7A).contains(byte)
        || plainSigns.contains(byte)
    }
    if isPlain, !text.isEmpty { return text }
    // A quote ends the quoted text, stands by itself behind a backslash, and the quoted text goes on.
    return "'" + text.split(separator: "'", omittingEmptySubsequences: false).joined(separator: #"'\''"#) + "'"
  }
}
