/// RTF without the features that unrtf reads wrongly. Fonts, code pages, paragraphs and tables are left to unrtf.
///
/// By itself unrtf shows hidden and deleted text, and keeps the code page after `\plain`. It drops headers, the labels of
/// links, dashes that do not break, and the word after `\uN`: "≥5mm" becomes "≥". It skips text boxes and pictures in
/// silence.
struct PlainRTF {
  struct Document {
    /// They end with ``ReportMarkup/endMark``.
    var bytes: [UInt8] = []
    /// How many ``PlainRTF/runMark``s its text must have.
    var runCount = 0
  }

  private enum Part {
    case body, fontTable, listMark, fieldInstruction, skipped
  }

  /// What a group inherits, and what its end restores.
  private struct Group {
    var part = Part.body
    /// The part that `\upr` gives twice, without and with Unicode.
    var doubledPart = Part.skipped
    var font: Int?
    /// How many characters follow `\uN` for readers without Unicode.
    var substituteCount = 1
    var concealments: Set<String> = []
  }

  /// unrtf drops a run of `\'hh` that it cannot decode. So this ends each run, and shows that it has arrived.
  static let runMark: Unicode.Scalar = "\u{7F}"

  /// unrtf recurses for each group.
  private static let depthMax = 200
  private static let fontNameBytesMax = 64
  /// A font with this `\fcharset` has the document's code page, as has one without any.
  private static let documentCharacterSet = 1
  private static let concealing: Set = ["v", "strike", "striked", "deleted", "mvf"]
  private static let parts: [String: Part] = [
    "fonttbl": .fontTable, "listtext": .listMark, "pntext": .listMark, "fldinst": .fieldInstruction, "*": .skipped,
    "info": .skipped, "stylesheet": .skipped, "colortbl": .skipped, "listtable": .skipped,
    "listoverridetable": .skipped, "xe": .skipped, "tc": .skipped,
  ]
  private static let refused: [String: UnreadMarkup] = [
    "pict": .picture, "object": .picture, "shp": .picture, "do": .picture, "mmath": .picture, "formfield": .picture,
    "bin": .picture, "footnote": .footnote,
  ]
  /// A word processor works these fields out, and stores no result.
  private static let computedFields: Set<Substring> = ["SYMBOL", "EQ", "INCLUDEPICTURE", "MACROBUTTON", "GOTOBUTTON"]
  /// The tags that unrtf makes of an alignment can land within a word.
  private static let dropped: Set = ["field", "fldrslt", "-", ":", "|", "ql", "qc", "qr", "qj"]
  private static let margins = Set(["header", "footer"].flatMap { [$0, $0 + "l", $0 + "r", $0 + "f"] })
  private static let characters: [String: Unicode.Scalar] = [
    "~": " ", "_": "-", "tab": " ", "emspace": " ", "enspace": " ", "qmspace": " ", "emdash": "—",
    "endash": "–", "bullet": "•", "lquote": "‘", "rquote": "’", "ldblquote": "“", "rdblquote": "”", "\\": "\\",
    "{": "{", "}": "}",
  ]

  /// Some senders put a whole document into each OBX.
  private(set) var documents: [Document] = []
  private var rest: ArraySlice<UInt8>
  private var document = Document()
  private var isInRun = false
  private var isParagraphOpen = false
  private var group = Group()
  private var outerGroups: [Group] = []
  private var marginDepth: Int?
  private var defaultFont = 0
  private var fontNames: [Int: String] = [:]
  private var instructions = ""
  private var substitutesLeft = 0
  private var highSurrogate: UInt16?

  init(_ bytes: [UInt8]) throws(UnreadMarkup) {
    rest = bytes[...]
    // RTF is ASCII. Other letters were either decoded with their message, or are bytes of the code page.
    let isUTF8 = String(validating: bytes, as: UTF8.self) != nil
    while let byte = rest.first {
      guard !outerGroups.isEmpty || byte <= 0x20 || rest.starts(with: #"{\rtf"#.utf8) else { throw .broken }
      if isUTF8, byte >= 0x80 {
        let letters = rest.prefix { $0 >= 0x80 }
        rest.removeFirst(letters.count)
        for scalar in String(decoding: letters, as: UTF8.self).unicodeScalars where !skipsSubstitute() { show(scalar) }
      } else {
        try take(rest.removeFirst())
      }
    }
    guard outerGroups.isEmpty else { throw .broken }
    let words = instructions.uppercased().split { !$0.isLetter }
    guard Self.computedFields.isDisjoint(with: words) else { throw .picture }
  }

  private var isShown: Bool { [.body, .listMark].contains(group.part) && group.concealments.isEmpty }

  /// unrtf takes Wingdings and Webdings for the font Symbol.
  private var isInDingbats: Bool { fontNames[group.font ?? defaultFont]?.utf8.firstRange(of: "dings".utf8) != nil }

  private mutating func take(_ byte: UInt8) throws(UnreadMarkup) {
    switch Unicode.Scalar(byte) {
    case "{": try open()
    case "}": close()
    case "\\": try takeControl()
    case "\r", "\n", "\0": break
    default: if !outerGroups.isEmpty, !skipsSubstitute() { try show(byte: byte) }
    }
  }

  private mutating func open() throws(UnreadMarkup) {
    guard outerGroups.count < Self.depthMax else { throw .tooIntricate }
    outerGroups.append(group)
    substitutesLeft = 0
    emit("{")
  }

  private mutating func close() {
    if outerGroups.count == marginDepth {
      emit(#"\par "#)
      marginDepth = nil
    }
    let ended = group.part
    group = outerGroups.removeLast()
    substitutesLeft = 0
    if outerGroups.isEmpty { return endDocument() }
    emit("}")
    guard ended != group.part else { return }
    if ended == .fieldInstruction { instructions += " " }
    if ended == .fontTable { write("f", defaultFont) }
  }

  private mutating func endDocument() {
    emit(#"\par \#(ReportMarkup.endMark)}"#)
    documents.append(document)
    document = Document()
    fontNames = [:]
    isParagraphOpen = false
  }

  private mutating func takeControl() throws(UnreadMarkup) {
    let letters = rest.prefix { Character(Unicode.Scalar($0)).isLetter && $0 < 0x80 }
    let name = String(decoding: letters.isEmpty ? rest.prefix(1) : letters, as: UTF8.self)
    rest = rest.dropFirst(max(letters.count, 1))
    if name == "'" {
      guard let byte = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16) else { throw .broken }
      rest = rest.dropFirst(2)
      if !skipsSubstitute() { try show(byte: byte) }
    } else {
      let number = letters.isEmpty ? nil : takeNumber()
      if let reason = Self.refused[name] { throw reason }
      if !skipsSubstitute() { try obey(name, number) }
    }
  }

  /// Also takes the blank that ends a control word.
  private mutating func takeNumber() -> Int? {
    let sign = rest.first == UInt8(ascii: "-") ? 1 : 0
    let digits = rest.dropFirst(sign).prefix { (0x30...0x39).contains($0) }
    let number = rest.prefix(digits.isEmpty ? 0 : sign + digits.count)
    rest.removeFirst(number.count)
    if rest.first == UInt8(ascii: " ") { rest.removeFirst() }
    return Int32(String(decoding: number, as: UTF8.self)).map { Int($0) }
  }

  private mutating func obey(_ name: String, _ number: Int?) throws(UnreadMarkup) {
    if let character = Self.characters[name] { return show(character) }
    if let part = Self.parts[name], group.part != .skipped || part == .fieldInstruction {
      group.part = part
      if part == .fontTable { write(name) }
      return
    }
    switch name {
    case _ where Self.concealing.contains(name):
      if number == 0 { group.concealments.remove(name) } else { group.concealments.insert(name) }
    case _ where Self.margins.contains(name): marginDepth = outerGroups.count
    case "u": try show(unit: UInt16(truncatingIfNeeded: number ?? 0))
    case "uc": group.substituteCount = number ?? 1
    case "upr":
      group.doubledPart = group.part
      group.part = .skipped
    case "ud": group.part = group.doubledPart
    case "nestcell": for scalar in " | ".unicodeScalars { show(scalar) }
    case "par", "cell", "row":
      if name == "cell" { openParagraph() }
      write(name)
      isParagraphOpen = false
    case "\r", "\n": try obey("par", nil)
    case "fcharset" where number == Self.documentCharacterSet: break
    case _ where Self.dropped.contains(name): break
    case "plain":
      group.concealments = []
      write(name)
      try obey("f", defaultFont)
    default:
      if name == "deff" { defaultFont = number ?? 0 }
      if name == "f" { group.font = number }
      write(name, number)
    }
  }

  private mutating func write(_ name: String, _ number: Int? = nil) {
    guard ![.skipped, .fieldInstruction].contains(group.part) else { return }
    emit("\\\(name)\(number.map { String($0) } ?? "") ")
  }

  private mutating func emit(_ text: String) {
    if isInRun {
      document.bytes += Self.escape(UInt8(ascii: Self.runMark)).utf8
      document.runCount += 1
      isInRun = false
    }
    document.bytes += text.utf8
  }

  /// unrtf opens a row or a cell only for ASCII. It would put other letters, and an empty cell, before the opening. And
  /// it ends a table only at the next group, even within a word.
  private mutating func openParagraph() {
    if !isParagraphOpen { emit("{ }") }
    isParagraphOpen = true
  }

  private static func escape(_ byte: UInt8) -> String { #"\'\#(String(byte, radix: 16))"# }

  private mutating func skipsSubstitute() -> Bool {
    guard substitutesLeft > 0 else { return false }
    substitutesLeft -= 1
    return true
  }

  private mutating func show(byte: UInt8) throws(UnreadMarkup) {
    let character = Character(Unicode.Scalar(byte))
    let font = group.font ?? defaultFont
    if group.part == .fieldInstruction { instructions.append(character) }
    if group.part == .fontTable {
      if fontNames[font, default: ""].utf8.count < Self.fontNameBytesMax {
        fontNames[font, default: ""].append(character)
      }
      return emit(character.isASCII && !#"\{}"#.contains(character) ? String(character) : "?")
    }
    guard isShown else { return }
    if byte > 0x20, isInDingbats { return try showDingbat() }
    openParagraph()
    switch character {
    case _ where byte < 0x20: show(" ")
    case "\\", "{", "}": show(Unicode.Scalar(byte))
    case _ where character.isASCII: emit(String(character))
    default:
      document.bytes += Self.escape(byte).utf8
      // The font Symbol lacks the mark.
      isInRun = fontNames[font] != "Symbol;"
    }
  }

  private mutating func showDingbat() throws(UnreadMarkup) {
    guard group.part == .listMark else { throw .symbols }
    show("•")
  }

  private mutating func show(unit: UInt16) throws(UnreadMarkup) {
    substitutesLeft = group.substituteCount
    if isShown, isInDingbats { return try showDingbat() }
    if UTF16.isLeadSurrogate(unit) {
      highSurrogate = unit
      return
    }
    let units = [highSurrogate.take(), unit].compactMap { $0 }
    for scalar in String(decoding: units, as: UTF16.self).unicodeScalars { show(scalar) }
  }

  /// unrtf drops the word after `\uN`, so it gets one to drop.
  private mutating func show(_ scalar: Unicode.Scalar) {
    guard isShown else { return }
    openParagraph()
    emit(#"\u\#(scalar.value)\uc1 "#)
  }
}
