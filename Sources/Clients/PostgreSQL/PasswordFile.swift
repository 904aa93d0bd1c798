/// A password file as libpq reads it: lines of `host:port:database:user:password`, where `*` stands for anything and a
/// backslash keeps the character after it (PostgreSQL's documentation, section 34.16).
///
/// libpq prefers the variable `PGPASSWORD` to the file that a URL names. So a user who has set it for one server would
/// be refused by another one, such as that of a cluster's own.
enum PasswordFile {
  /// The first line that fits decides.
  static func password(in text: String, host: String, port: String, database: String, user: String) -> String? {
    for line in text.split(whereSeparator: \.isNewline) where !line.hasPrefix("#") {
      let fields = fields(line)
      guard fields.count >= 5 else { continue }
      let fits = zip(fields, [host, port, database, user]).allSatisfy { $0 == "*" || $0 == $1 }
      if fits { return fields[4] }
    }
    return nil
  }

  private static func fields(_ line: Substring) -> [String] {
    var fields = [""]
    var isKept = false
    for character in line {
      if isKept || (character != "\\" && character != ":") {
        fields[fields.count - 1].append(character)
        isKept = false
      } else if character == "\\" {
        isKept = true
      } else {
        fields.append("")
      }
    }
    return fields
  }
}
