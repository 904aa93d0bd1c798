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
    return texts.map { Array($0.utf8) } + [[0xFF, 0xFE] + little, [0xFE, 0xFF] + big]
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
    ("id,x\na\nb", "cut off (line 2, 2 in all)"), ("id, x\na, b", "padded"),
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

  @Test func aPointThatMayGroupThousandsIsNotGuessed() {
    let file: [UInt8] = Array("id;n\na;1.500\nb;0.500\nc;1.5".utf8)
    expect(read(file, as: .csv), begin: ["2 The key n has a point before three digits", "3 {", "4 {"])
    var layout: CSVLayout = keyed
    layout.delimiter = UInt8(ascii: ";")
    expect(read(file, as: .csv, layout: layout), begin: ["2 {", "3 {", "4 {"])
  }

  @Test func aKeyThatASpreadsheetRoundedIsRefused() {
    let file = "id,x\n1.23457E+18,a\nb,1.23457E+18".utf8
    expect(read(file, as: .csv), begin: ["2 The key id is written like 1.23457E+18", "3 {"])
    var layout: CSVLayout = keyed
    layout.delimiter = UInt8(ascii: ",")
    expect(read(file, as: .csv, layout: layout), begin: ["2 {", "3 {"])
  }

  @Test func theFilesNameTellsItsEncoding() {
    let file: [UInt8] = Array("id\nB".utf8) + [0xF8] + Array("ezina".utf8)
    expect(read(file, as: .csv), begin: ["The text is not UTF-8"])
    let named = read(file) {
      FileFormat.csv.reader(of: $0, named: "a.encoding=windows-1250.csv", compression: .none, layout: keyed)
    }
    #expect(named == [#"2 {"id":{"S":"Březina"}}"#])
  }

  @Test func aBadByteEndsTheFileWithoutAPartOfItsRow() {
    let rows: String = "id\n" + String(repeating: "a\n", count: 30)
    let shown: [String] = read(Array((rows + "B").utf8) + [0xF8, 0x0A, 0x63], as: .csv)
    expect(Array(shown.suffix(2)), begin: ["31 {", "The text is not UTF-8"])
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
