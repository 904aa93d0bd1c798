/// What text that is valid UTF-8 was meant as. Windows-1252 is valid UTF-8 by chance where signs follow an accented
/// letter: the bytes of `É’` are also those of `ɒ`.
enum CSVReading {
  case utf8, windows, either

  /// What may follow a word in Windows-1252: `… ‹ ‘ ’ “ ” • – — ™ › « ® ´ »` and the no-break space.
  private static let closingSigns: [UInt8] = [
    0x85, 0x8B, 0x91, 0x92, 0x93, 0x94, 0x95, 0x96, 0x97, 0x99, 0x9B, 0xAB, 0xAE, 0xB4, 0xBB, 0xA0,
  ]
  /// The bytes that Windows-1252 does not have.
  private static let unassigned: [UInt8] = [0x81, 0x8D, 0x8F, 0x90, 0x9D]
  /// In UTF-8 these begin western letters, punctuation and emoji. In Windows-1252 they are `Â Ã â ð`.
  private static let westernLeads: [UInt8] = [0xC2, 0xC3, 0xE2, 0xF0]
  /// In UTF-8 these begin the letters of Polish, Czech, Turkish, Romanian, Vietnamese, Greek and others.
  private static let letterLeads: [UInt8] = [0xC4, 0xC5, 0xC6, 0xC8, 0xCE, 0xD0, 0xE1]
  private static let capitals: ClosedRange<UInt8> = UInt8(ascii: "A")...UInt8(ascii: "Z")
  private static let smallLetters: ClosedRange<UInt8> = UInt8(ascii: "a")...UInt8(ascii: "z")

  /// One character that can only be UTF-8 decides for all cells.
  ///
  /// - Parameter cells: valid UTF-8, and not only ASCII.
  init(_ cells: [[UInt8]]) {
    self = .windows
    for cell: [UInt8] in cells {
      for start: Int in cell.indices where cell[start] >= 0xC0 {
        let reading: CSVReading = Self.ofCharacter(at: start, in: cell)
        if reading != .windows { self = reading }
        if reading == .utf8 { return }
      }
    }
  }

  private static func ofCharacter(at start: Int, in cell: [UInt8]) -> CSVReading {
    let lead: UInt8 = cell[start]
    let end: Int = start + (~lead).leadingZeroBitCount
    let signs: ArraySlice<UInt8> = cell[(start + 1)..<end]
    let before: ArraySlice<UInt8> = cell[..<start].suffix(2)
    // In Windows-1252 the bytes below that of `ß` are capitals, except for `×`.
    let isCapital: Bool = lead < 0xDF
    let followsSmall: Bool = before.last.map(smallLetters.contains) ?? false
    if signs.contains(where: unassigned.contains) || end < cell.count && cell[end] >= 0x80 { return .utf8 }
    if isCapital, lead != 0xD7, followsSmall { return .utf8 }
    let closes: Bool = signs.allSatisfy(closingSigns.contains)
    if westernLeads.contains(lead) { return closes && !before.isEmpty ? .either : .utf8 }
    let endsWord: Bool =
      before.count == 2 && before.allSatisfy { capitals.contains($0) || !isCapital && smallLetters.contains($0) }
    return closes && endsWord && !letterLeads.contains(lead) ? .windows : .either
  }
}
