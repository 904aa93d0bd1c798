import ItemFiles
import Testing

@Suite struct CSVTests {
  private static let text: String = "id,name,n\na,\"Müller, \"\"M\"\"\",1.50\nb,,2\n"
  private static let items: [String] = [
    #"{"id":{"S":"a"},"n":{"N":"1.5"},"name":{"S":"Müller, \"M\""}}"#, #"{"id":{"S":"b"},"n":{"N":"2"}}"#,
  ]
  private static let saved: [[UInt8]] = {
    let texts: [String] = [
      text, "\u{FEFF}" + text, text.replacing("\n", with: "\r\n"), text.replacing("\n", with: "\r"),
      String(text.dropLast()),
      "Patients\n\n" + text, "sep=;\nid;name;n;;\na;\"Müller, \"\"M\"\"\";1.50;;\n;;;;\nb;;2\n",
      "id\tname\tn\na\tMüller, \"M\"\t1.50\nb\t\t2\n", "id, name, n\na, \"Müller, \"\"M\"\"\", 1.50\nb , , 2\n",
      text + "id,name,n\n", text + "\u{FEFF}\"id\",name ,n\n", text + "\u{1A}", text.dropLast() + "\u{1A}",
      "\(text)(2 rows)\n", "\(text)```\n", "Here:\n```csv\n\(text)```\nThat is all, I hope, for now.\n",
      "id,name,n\n--,----,-\(text.dropFirst(9))\n(2 rows affected)\n",
    ]
    let little: [UInt8] = text.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
    let big: [UInt8] = text.utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 255)] }
    let windows: [UInt8] = text.utf16.map { UInt8($0) }
    return texts.map { Array($0.utf8) } + [[0xFF, 0xFE] + little, little, [0xFE, 0xFF] + big, windows]
  }()

  @Test(arguments: saved) func filesAsSpreadsheetsSaveThemGiveTheSameItems(file: [UInt8]) {
    #expect(read(file, as: .csv).map { String($0.drop { $0 != "{" }) } == Self.items)
  }

  @Test func cellsKeepTheirLineBreaksAndBlanks() {
    #expect(
      read("id,note\r\na,\"x\r\ny\"\r\nb, 😀 \r\n".utf8, as: .csv)
        == [#"2 {"id":{"S":"a"},"note":{"S":"x\r\ny"}}"#, #"4 {"id":{"S":"b"},"note":{"S":" 😀 "}}"#])
  }

  @Test func aBadRowCostsOnlyItself() {
    let file: String =
      "id,n,b\nsecret,\"1\nb,2\nc,\"3\"\nd,secret\ne,4,secret\nf,5,,secret\n\"secret\"x\ng,6\n\"secret\nh,7"
    let shown: [String] = read(file.utf8, as: .csv)
    expect(
      shown,
      begin: [
        "2 Cell 2 has a quotation mark", "3 {", "4 {", "5 The key n is not a number", "6 The key b is not base 64",
        "7 Cell 4 has no column name", "8 Cell 1 has a quotation mark", "9 {", "10 Cell 1 has a quotation mark", "11 {",
      ])
    #expect(!shown.joined().contains("secret"))
  }

  @Test func aHeaderInAnotherOrderEndsTheFile() {
    expect(
      read("id,name\nname,x\nname,id\nsecret,c".utf8, as: .csv),
      begin: ["2 {", "Line 3 repeats the header in another order"])
  }

  @Test(arguments: [
    ("id,name\nid,age,name\na,1,b", "Line 2 repeats the header with other columns"),
    ("a,b,1\nid,name,n\nx,y,2", "The line above the header looks like a row"),
    ("```\nid,n\n```\na,1", "Line 4 looks like a row"), ("```\nid,n\n```\nMore:\n```\nid,n\na,1\n```", "7 {"),
    (",id\nAnna,a", "2 Cell 1 has no column name"), ("id\n\"(2 rows)\"", "2 {"), ("id,name\nid,Indonesian", "2 {"),
  ])
  func whatMayBeDataIsNeverSkipped(file: String, result: String) { expect(read(file.utf8, as: .csv), begin: [result]) }

  @Test(arguments: ["0", "1", "812", "0047", "1798590921"])
  func numbersInAFirstColumnWithoutANameAreKept(cell: String) {
    #expect(read(",id\n\(cell),a".utf8, as: .csv) == [#"2 {"column1":{"S":"\#(cell)"},"id":{"S":"a"}}"#])
    expect(read(",id,column1\n\(cell),a,b".utf8, as: .csv), begin: ["2 Cell 1 has no column name"])
  }

  @Test(arguments: ["--,--", "++,-", "+++,---", "::,"]) func aFirstRowOfSignsIsKept(row: String) {
    expect(read("id,x\n\(row)".utf8, as: .csv), begin: ["2 {"])
  }

  @Test(arguments: [
    "a;0.1\nb;0.2\nTotal;0.3", "a;1.000,5 €\nb;-2 €\nSUMME:;998,50 €", "a;$1,000\nb;$2\nGrand Total;$1,002",
  ])
  func aRowOfTotalsIsRefused(rows: String) {
    expect(read("id;x\n\(rows)".utf8, as: .csv), begin: ["2 {", "3 {", "4 The row holds the totals"])
  }

  @Test(arguments: ["Total;4", "\"Total\";3", "c;3", "Total;Paris"]) func aRowThatOnlyResemblesTotalsIsKept(row: String)
  {
    expect(read("id;x\na;1\nb;2\n\(row)".utf8, as: .csv), begin: ["2 {", "3 {", "4 {"])
  }

  @Test(arguments: [
    ("Title\nid\na", "above the header"), ("id\na\nid", "repeat of the header"), ("id,x\n---,---", "rule of dashes"),
    ("id,x\n--,--", "dashes was kept"), ("id\n(0 rows)", "SQL client"), ("id\n```a", "fence was skipped"),
    ("```\nid\n```\na\nid", "after a Markdown fence"), (",id\n1,a", "'column1'"), ("id,x\nTotal,1", "may hold totals"),
    ("id,x\na\nb", "cut off (line 2, 2 in all)"), ("id, x\na, b", "padded"), ("id\nDNAΔ", "guessed as UTF-8"),
  ])
  func noGuessIsSilent(file: String, note: String) throws {
    let reader = FileFormat.csv.reader(of: Pieces(Array(file.utf8), of: 64), compression: .none, layout: keyed)
    while try reader.next() != nil {}
    #expect(reader.notes.joined().contains(note))
  }

  @Test(arguments: [
    "(1 Zeile)", "Time: 0.412 ms", "COPY 1", "\\.", "Completion time: 2026-03-01T10:00:00.1234567+01:00",
  ])
  func aMessageOfAnSQLClientIsNoRow(line: String) {
    expect(read("id,n\na,1\n\(line)\n".utf8, as: .csv), begin: ["2 {"])
  }

  @Test func aFileOfOneColumnLosesNoRow() {
    expect(read("id\n~~~a\n~~~\nCOPY 1".utf8, as: .csv), begin: ["2 {", "3 {", "4 {"])
    expect(read("id\n```\na\n```\nb".utf8, as: .csv), begin: ["3 {", "5 {"])
    expect(read("```\nid\na\n```\n```\nb\n```".utf8, as: .csv), begin: ["3 {", "Line 6 looks like a row"])
  }

  @Test func aBlockOfZeroBytesIsNoValue() {
    let zeros: String = String(repeating: "\0", count: 512)
    expect(
      read("id,name\na,b\(zeros)c\nd,e\0\0\n\(zeros)".utf8, as: .csv),
      begin: ["2 The row has a run of zero bytes", "3 {", "4 The row has a run of zero bytes"])
  }

  @Test func aPointThatMayGroupThousandsIsNotGuessed() {
    let file: [UInt8] = Array("id;n\na;1.500\nb;0.500\nc;1.5".utf8)
    expect(read(file, as: .csv), begin: ["2 The key n has a point before three digits", "3 {", "4 {"])
    var layout: CSVLayout = keyed
    layout.delimiter = UInt8(ascii: ";")
    expect(read(file, as: .csv, layout: layout), begin: ["2 {", "3 {", "4 {"])
  }

  @Test func anotherEncodingIsNotTakenForWindows1252() {
    let cyrillic: [UInt8] = [0xC8, 0xE2, 0xE0, 0xED, 0xEE, 0xE2, 0x0A]
    expect(read(Array("id\n".utf8) + cyrillic, as: .csv), begin: ["2 The row is not UTF-8"])
    expect(read(Array("id\né\n".utf8) + [0xE9], as: .csv), begin: ["2 {", "3 The row is not UTF-8"])
  }

  /// Two family names, in Shift-JIS and in Big5.
  @Test(arguments: [[0x8E, 0x52, 0x93, 0x63], [0xB3, 0xAF, 0xA4, 0x6A, 0xA4, 0xE5]] as [[UInt8]])
  func aDoubleByteEncodingIsRefused(name: [UInt8]) {
    expect(read(Array("id\n".utf8) + name, as: .csv), begin: ["2 The row is not UTF-8"])
  }

  /// A name with two carons, a word with three accents, and a unit.
  @Test(
    arguments: [
      [0x8E, 0x69, 0x9E, 0x65, 0x6B], [0xE9, 0x6C, 0xE8, 0x76, 0xE9, 0x73], [0xB5, 0x67, 0xB7, 0x6B, 0x67],
    ] as [[UInt8]])
  func westernWordsAreNoDoubleByteText(word: [UInt8]) {
    expect(read(Array("id\n".utf8) + word, as: .csv), begin: ["2 {"])
  }

  /// A file with the one column `id`.
  private static func column(_ rows: [[UInt8]]) -> [UInt8] {
    Array("id\n".utf8) + Array(rows.joined(separator: [0x0A]))
  }

  /// The records of such a file.
  private static func records(_ ids: [String]) -> [String] {
    ids.indices.map { (index: Int) -> String in #"\#(index + 2) {"id":{"S":"\#(ids[index])"}}"# }
  }

  /// `Mü` and `JOSÉ’S` in Windows-1252. The second is also valid UTF-8.
  private static let onlyWindows: [UInt8] = [0x4D, 0xFC]
  private static let alsoUTF8: [UInt8] = [0x4A, 0x4F, 0x53, 0xC9, 0x92, 0x53]

  @Test(
    arguments: [
      (alsoUTF8, "JOSÉ’S"), ([0x47, 0x72, 0x75, 0xDF, 0x93], "Gruß“"),
      ([0x63, 0x61, 0x66, 0xE9, 0xA0, 0xBB], "café\u{A0}»"),
    ] as [([UInt8], String)])
  func windows1252ThatIsValidUTF8FollowsItsFile(row: [UInt8], text: String) {
    #expect(read(Self.column([Self.onlyWindows, row]), as: .csv) == Self.records(["Mü", text]))
    #expect(read(Self.column([row, [0x61], Self.onlyWindows]), as: .csv) == Self.records([text, "a", "Mü"]))
  }

  @Test func aHeaderThatIsValidUTF8FollowsItsFile() {
    let file: [UInt8] = Array("id,".utf8) + Self.alsoUTF8 + Array("\na,".utf8) + Self.onlyWindows
    #expect(read(file, as: .csv).first?.contains(#""JOSÉ’S":{"S":"Mü"}"#) == true)
  }

  @Test func utf8ThatCouldBeWindows1252StaysInAUTF8File() {
    for ids: [String] in [["DNAΔ", "a"], ["JOSɒS", "Müller"], ["Müller", "JOSɒS"]] {
      #expect(read(Self.column(ids.map { Array($0.utf8) }), as: .csv) == Self.records(ids))
    }
  }

  @Test(arguments: ["Müller", "Łukasz", "Иван", "5 €"]) func utf8ThatWasAppendedToWindows1252Stays(text: String) {
    #expect(read(Self.column([Self.onlyWindows, Array(text.utf8)]), as: .csv) == Self.records(["Mü", text]))
  }

  @Test func onlyAMarkMakesUTF8OfAFileThatLooksLikeWindows1252() {
    expect(read(Self.column([Self.alsoUTF8]), as: .csv), begin: ["2 The row may be UTF-8 or Windows-1252"])
    #expect(read("\u{FEFF}id\nJOSɒS".utf8, as: .csv) == Self.records(["JOSɒS"]))
  }

  @Test func aRowThatFitsBothEncodingsIsRefused() {
    let unclear: String = "The row may be UTF-8 or Windows-1252"
    let utf8: [UInt8] = Array("Müller".utf8)
    // In Windows-1252 this is `IRMÃ”`.
    expect(read(Self.column([Self.onlyWindows, Array("IRMÔ".utf8)]), as: .csv), begin: ["2 {", "3 \(unclear)"])
    expect(
      read(Self.column([Self.onlyWindows, utf8, Self.alsoUTF8]), as: .csv), begin: ["2 {", "3 {", "4 \(unclear)"])
    expect(
      read(Self.column([utf8, Self.onlyWindows, Self.alsoUTF8]), as: .csv),
      begin: ["2 {", "3 The row is not UTF-8", "4 \(unclear)"])
  }

  @Test func anEncodingThatShowsTooLateNamesTheGuessedRow() {
    let gap: [UInt8] = [UInt8](repeating: 0x0A, count: 50_000)
    expect(
      read(Self.column([Self.alsoUTF8, gap, Self.onlyWindows]), as: .csv),
      begin: ["2 The row may be", "50004 The row is not UTF-8 text, so rows from line 2 on"])
  }

  @Test func aFaultAheadCostsNoEarlierRow() {
    let text: String = "id\nJOSɒS\n" + String(repeating: "a\n", count: 30)
    let units: [UInt8] = text.utf16.flatMap { (unit: UInt16) -> [UInt8] in [UInt8(unit & 255), UInt8(unit >> 8)] }
    let shown: [String] = read(units + [0x61], as: .csv)
    #expect(shown.count == 32)
    #expect(shown.last?.hasPrefix("The file begins as UTF-16") == true)
  }

  @Test func aRunOfEuroSignsIsWindows1252() {
    #expect(read(Self.column([[0x80, 0x80, 0x80, 0x80]]), as: .csv) == Self.records(["€€€€"]))
  }

  @Test func rowsThatWereAppendedAsUTF16AreRefused() {
    let appended: [UInt8] = "b,2\r\nc,3\r\n".utf8.flatMap { [$0, 0] }
    let rows: [String] = read(Array("id,x\r\nfirst,1\r\n".utf8) + appended, as: .csv)
    #expect(rows[0].hasPrefix("2 {") && rows.count > 2)
    #expect(rows.dropFirst().allSatisfy { $0.contains("zero bytes as UTF-16") })
  }

  @Test(arguments: ["b,22\r\n", "b,2\r\nc,3\r\n"]) func linesThatWereAppendedToUTF16AreNoticed(lines: String) {
    let file: [UInt8] = [0xFF, 0xFE] + "id,x\r\na,1\r\n".utf8.flatMap { [$0, 0] } + lines.utf8
    #expect(read(file, as: .csv).last?.contains("another encoding were appended") == true)
  }

  @Test func theRequestMayNameColumnsAndDelimiter() {
    var layout: CSVLayout = keyed
    layout.names = [Array("id".utf8), Array("n".utf8)]
    #expect(read("a;1".utf8, as: .csv, layout: layout) == [#"1 {"id":{"S":"a"},"n":{"N":"1"}}"#])
    layout.delimiter = UInt8(ascii: ":")
    #expect(read("a;b:1".utf8, as: .csv, layout: layout) == [#"1 {"id":{"S":"a;b"},"n":{"N":"1"}}"#])
  }

  @Test func aFileWithoutAUsableHeaderNamesTheCause() {
    #expect(read("ID,name\na,b".utf8, as: .csv)[0].hasSuffix("The file has 'ID', which is written differently"))
    expect(read("id,x,x\na,b,c".utf8, as: .csv), begin: ["Column 3 of the header"])
    expect(read([0x50, 0x4B, 3, 4, 0], as: .csv), begin: ["The file is a spreadsheet"])
    #expect(read("\n".utf8, as: .csv) == [])
  }
}
