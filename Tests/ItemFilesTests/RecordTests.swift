import Environment
import ItemFiles
import Items
import Testing

@Suite struct RecordTests {
  private static let everyType: String = #"""
    {"$10":{"NULL":true},"b":{"B":"AP8="},"bs":{"BS":["","AQ=="]},"l":{"L":[{"BOOL":false},{"M":{}},{"L":[]}]},\#
    "m":{"M":{"":{"S":""},"it's":{"N":"-0.05"}}},"ns":{"NS":["1","2.5"]},"null":{"S":"\"\\\n\u0000é😀"},"ss":{"SS":["a"]}}
    """#
  private static let line: String = #"{"Item":{"id":{"S":"a"}}}"# + "\n"

  private func exported(isIon: Bool) throws -> [UInt8] {
    let item: EncodedItem = try JSONReader.read(Array(Self.everyType.utf8)) { (reader) throws(ItemError) in
      try reader.readItem()
    }
    var lines: ExportLines = ExportLines(isIon: isIon)
    for _ in 0..<2 { try lines.add(item) }
    return lines.bytes
  }

  @Test(arguments: [FileFormat.json, .ion]) func whatIsExportedIsReadBack(format: FileFormat) throws {
    let file: [UInt8] = Gzip.pack(try exported(isIon: format == .ion))
    #expect(read(file, as: format, .gzip) == ["1 \(Self.everyType)", "2 \(Self.everyType)"])
  }

  @Test func aBadJSONLineCostsOnlyItself() {
    let tooLong = "{" + String(repeating: "x", count: 9 << 20)
    let file: String = "{\"Item\":\n\n{\"id\":1}\n{}\n{\"Item\":{\"a\":{\"SS\":[]}}}\n\(tooLong)\n\(Self.line)"
    expect(
      read(file.utf8, as: .json),
      begin: [
        "1 Malformed JSON", "3 A record needs", "4 A record needs", "5 One or more", "6 The record is longer", "7 {",
      ])
  }

  @Test func jsonRecordsMayShareALineOrSpanSeveral() {
    let (one, item) = (Self.line.dropLast(), #"{"id":{"S":"a"}}"#)
    let spread = "{\r\n\"Item\":\r\n{\"l\": {\"L\": [\n{\"S\": \"}\\\"{\"}\n]}}\n}"
    expect(
      read("\(one)\(one) {}\t\(spread)\(one)".utf8, as: .json),
      begin: ["1 \(item)", "1 \(item)", "1 A record needs", #"1 {"l":{"L":[{"S":"}\"{"}]}}"#, "6 \(item)"])
  }

  @Test func aJSONRecordThatIsCutOrClosedEarlyGivesNoItemAndHidesNone() {
    let whole = #"{"Item":{"id":{"S":"b"},"l":{"L":[{"N":"1"},{"N":"2"}]}}}"#
    let cut = (1..<whole.count).map { String(whole.prefix($0)) }
    for broken in cut + [#"{"Item":{"id":{"S":"b"}}},"n":{"N":"1"}}}"#] {
      expect(read("\(broken)\n\(Self.line)\(Self.line)".utf8, as: .json), begin: ["1 Malformed JSON", "2 {", "3 {"])
    }
  }

  @Test func anArrayOfRecordsNamesTheFormThatIsNeeded() {
    expect(read("[\(Self.line.dropLast())]".utf8, as: .json), begin: ["1 The line is no JSON object"])
  }

  @Test func ionAsPeopleWriteItIsRead() {
    let file: String = #"""
      $ion_1_0 // a comment
      { Item: { /* more
        */ 'id': '''a''' '''\u00e9\ud83d\ude00''', "n": 1_5d-1, i: 7, z: null.string, b: {{ AQ == }},
      }, }
      $ion_1_0 {Item:{id:"open"
      $ion_1_0 {Item:{at:2020-01-01T10:00Z}}
      {Item:{s:$dynamodb_SS::[1]}}
      {Item:{id:"last"}}
      """#
    expect(
      read(file.utf8, as: .ion),
      begin: [
        #"2 {"b":{"B":"AQ=="},"i":{"N":"7"},"id":{"S":"aé😀"},"n":{"N":"1.5"},"z":{"NULL":true}}"#,
        "5 Malformed Ion: the record ends early", "6 Malformed Ion", "7 Malformed Ion: a set has", "8 {",
      ])
  }

  @Test func ionIntegersOfAnyBaseAndNumberedSymbolsAreRead() {
    let fields = [
      "$4:0x2A,'$4':-0X1_d,b:0b101", "$10:1", "$0:1", "n:0x-1", "n:0x1" + String(repeating: "0", count: 32),
    ]
    expect(
      read(fields.map { "{Item:{\($0)}}\n" }.joined().utf8, as: .ion),
      begin: [
        #"1 {"$4":{"N":"-29"},"b":{"N":"5"},"name":{"N":"42"}}"#, "2 Malformed Ion: a field name",
        "3 Malformed Ion: a field name",
        "4 Malformed Ion: an integer", "5 Malformed Ion: an integer",
      ])
  }

  @Test func framesMayFollowEachOtherButNotBeCutOff() {
    let gzip: [UInt8] = Gzip.pack(Array(Self.line.utf8))
    // One frame with one raw block (RFC 8878).
    let count: UInt8 = UInt8(Self.line.utf8.count)
    let zstd: [UInt8] = [0x28, 0xB5, 0x2F, 0xFD, 0x20, count, count << 3 | 1, 0, 0] + Array(Self.line.utf8)
    for (compression, frame) in [(Compression.gzip, gzip), (.zstd, zstd)] {
      expect(read(frame + frame, as: .json, compression), begin: ["1 {", "2 {"])
      #expect(read(frame.dropLast(), as: .json, compression).last?.hasSuffix("the file is cut off") == true)
      expect(read(frame, as: .json), begin: ["The file is compressed with"])
      expect(read(Self.line.utf8, as: .json, compression), begin: ["The file is damaged or not"])
      expect(read([], as: .json, compression), begin: ["The file is empty"])
    }
  }

  @Test func aFileMayUnpackToManyPieces() {
    let file: [UInt8] = Gzip.pack(Array(String(repeating: Self.line, count: 25_000).utf8))
    #expect(read(file, as: .json, .gzip).last == #"25000 {"id":{"S":"a"}}"#)
  }

  @Test(arguments: [FileFormat.json, .ion, .csv]) func damagedFilesAreReadToTheirEnd(format: FileFormat) throws {
    let whole: [UInt8] = format == .csv ? Array("id,n\n\"a\n\"\"\",1\nb,2\n".utf8) : try exported(isIon: format == .ion)
    let signs: [UInt8] = Array("{}[]\"'\\\n\r,:/*$x".utf8) + [0, 0xFF]
    var random: SeededRandom = SeededRandom(seed: 29)
    for _ in 0..<150 {
      var file: [UInt8] = whole
      for _ in 0..<3 { file[Int.random(in: 8..<file.count, using: &random)] = signs.randomElement(using: &random)! }
      #expect(!read(file, as: format).isEmpty || format == .csv)
    }
  }
}
