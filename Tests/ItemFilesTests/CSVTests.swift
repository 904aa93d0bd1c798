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
