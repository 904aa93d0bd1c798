/// What tells PostgreSQL's clients where a server is: a URL (`postgresql://user:password@host/name?…`), or pairs such
/// as `host=… password=…`.
///
/// Every user of a machine can read the arguments of its processes (`ps`). So a password that stands in such a text is
/// never handed on by arguments: pass ``withoutPassword`` there, and ``password`` in the variable `PGPASSWORD`.
public struct ConnectionText: Equatable, Sendable {
  /// What a user is told whose option has a password in it.
  public static let passwordWarning =
    "the URL in --postgres has a password, which other users of this machine can read in the list of processes; "
    + "leave it out there, and put it into the variable PGPASSWORD or the file ~/.pgpass"

  /// What a user is told whose URL ``isMisread``.
  public static let formAdvice: String =
    "write it as postgresql://USER@HOST:PORT/DATABASE, and put the password into PGPASSWORD or ~/.pgpass"

  /// Whether the URL seems to have a password with a bare `/` or `@`. libpq would take a part of it for the host or the
  /// database, which errors name. Refuse such a URL.
  public let isMisread: Bool
  /// Decoded; nil where the text has none.
  public let password: String?
  public let withoutPassword: String
  /// The text with an `x` for each byte of its passwords.
  public let masked: String

  public init(_ text: String) {
    // libpq refuses other schemes, such as those of JDBC. Their passwords must stay out of settings and reports too.
    let scheme: Substring = text.prefix { $0.isLetter || $0.isNumber || "+:".contains($0) }
    let isURL: Bool = scheme.hasSuffix(":") && text[scheme.endIndex...].hasPrefix("//")
    var reading = PasswordReading(Array(text.utf8))
    if isURL { reading.readURL() } else { reading.readPairs() }
    isMisread = isURL && Self.hasLateHost(text[scheme.endIndex...].dropFirst(2))
    password = reading.password.map { String(decoding: $0, as: UTF8.self) }
    withoutPassword = String(decoding: reading.kept, as: UTF8.self)
    masked = String(decoding: reading.masked, as: UTF8.self)
  }

  /// Equal for texts that differ only in their password, its file, or the order of their parts.
  package var place: [Substring] {
    var isQuoted = false
    let parts = withoutPassword.split { letter in
      if letter == "'" { isQuoted.toggle() }
      return !isQuoted && "?& ".contains(letter)
    }
    return parts.filter { !$0.hasPrefix("passfile=") }.sorted()
  }

  /// Whether something like `@host/` or `@host:` follows after the place where libpq ends a password.
  private static func hasLateHost(_ url: Substring) -> Bool {
    guard let end: String.Index = url.firstIndex(where: { "@/".contains($0) }), url[..<end].contains(":") else {
      return false
    }
    let rest: Substring = url[end...].dropFirst().prefix { $0 != "?" }
    // The name of a socket may begin with an @.
    return rest.dropFirst(url[end] == "@" ? 1 : 0).drop { $0 != "@" }.contains { "/:".contains($0) }
  }
}

/// Goes through a connection text as libpq does, and takes the passwords out.
private struct PasswordReading {
  let bytes: [UInt8]
  var masked: [UInt8]
  /// The text without its passwords, as far as it was read.
  var kept: [UInt8] = []
  /// The last one: it is the one that counts.
  var password: [UInt8]?

  init(_ bytes: [UInt8]) {
    self.bytes = bytes
    masked = bytes
  }

  private mutating func take(_ place: Range<Int>, decoded: [UInt8]) {
    for index in place { masked[index] = UInt8(ascii: "x") }
    password = decoded
  }

  private static func isPassword(_ keyword: [UInt8]) -> Bool { keyword == Array("password".utf8) }

  // MARK: URLs

  /// User and password end at the first `@`, if that comes before any `/`.
  mutating func readURL() {
    let start = bytes.firstIndex(of: UInt8(ascii: "/"))! + 2
    let end = bytes[start...].firstIndex { $0 == UInt8(ascii: "@") || $0 == UInt8(ascii: "/") } ?? bytes.count
    var rest = 0
    if end < bytes.count, bytes[end] == UInt8(ascii: "@"),
      let colon = bytes[start..<end].firstIndex(of: UInt8(ascii: ":"))
    {
      kept += bytes[..<colon]
      take(colon + 1..<end, decoded: Self.percentDecoded(bytes[(colon + 1)..<end]))
      rest = end
    }
    let query = bytes[end...].firstIndex(of: UInt8(ascii: "?")) ?? bytes.count
    kept += bytes[rest..<query]
    if query < bytes.count { readQuery(from: query + 1) }
  }

  private mutating func readQuery(from start: Int) {
    var others: [ArraySlice<UInt8>] = []
    for part in bytes[start...].split(separator: UInt8(ascii: "&"), omittingEmptySubsequences: false) {
      let equals = part.firstIndex(of: UInt8(ascii: "=")) ?? part.endIndex
      if equals < part.endIndex, Self.isPassword(Self.percentDecoded(part[..<equals])) {
        take(equals + 1..<part.endIndex, decoded: Self.percentDecoded(part[(equals + 1)...]))
      } else {
        others.append(part)
      }
    }
    if !others.isEmpty { kept += [UInt8(ascii: "?")] + others.joined(separator: [UInt8(ascii: "&")]) }
  }

  private static func percentDecoded(_ bytes: ArraySlice<UInt8>) -> [UInt8] {
    var decoded: [UInt8] = []
    var place = bytes.startIndex
    while place < bytes.endIndex {
      let digits = bytes[place...].dropFirst().prefix(2)
      if bytes[place] == UInt8(ascii: "%"), digits.count == 2,
        let byte = UInt8(String(decoding: digits, as: UTF8.self), radix: 16)
      {
        decoded.append(byte)
        place += 3
      } else {
        decoded.append(bytes[place])
        place += 1
      }
    }
    return decoded
  }

  // MARK: Pairs

  /// `name = value`: the value stands in quotes where it has spaces, and a backslash keeps the character after it.
  mutating func readPairs() {
    var place = 0
    var copied = 0
    while true {
      skipSpaces(&place)
      let start = place
      while place < bytes.count, !Self.isSpace(bytes[place]), bytes[place] != UInt8(ascii: "=") { place += 1 }
      let name = Array(bytes[start..<place])
      skipSpaces(&place)
      guard place < bytes.count, bytes[place] == UInt8(ascii: "=") else { break }
      place += 1
      skipSpaces(&place)
      let value = place
      let decoded = readValue(&place)
      guard Self.isPassword(name) else { continue }
      kept += bytes[copied..<start]
      take(value..<place, decoded: decoded)
      copied = place
    }
    kept += bytes[copied...]
  }

  private func readValue(_ place: inout Int) -> [UInt8] {
    var decoded: [UInt8] = []
    let isQuoted = place < bytes.count && bytes[place] == UInt8(ascii: "'")
    if isQuoted { place += 1 }
    while place < bytes.count, isQuoted ? bytes[place] != UInt8(ascii: "'") : !Self.isSpace(bytes[place]) {
      if bytes[place] == UInt8(ascii: "\\"), place + 1 < bytes.count { place += 1 }
      decoded.append(bytes[place])
      place += 1
    }
    if isQuoted, place < bytes.count { place += 1 }
    return decoded
  }

  private func skipSpaces(_ place: inout Int) {
    while place < bytes.count, Self.isSpace(bytes[place]) { place += 1 }
  }

  private static func isSpace(_ byte: UInt8) -> Bool { byte == 0x20 || (0x09...0x0D).contains(byte) }
}
