import Items
import SampleData
import Testing

@Suite struct RowFileTests {
  private let table = RowTable(
    name: "orders", partition: "customerId", sort: "orderId",
    types: ["customerId": "S", "orderId": "N", "day": "S"])

  private func items(_ text: String, numbers: [String] = []) throws -> [String] {
    try RowFile(text, of: table, numbers: numbers).items.map { item in
      item.elements.map { "\(String(decoding: $0.name, as: UTF8.self))=\(Self.text($0.value))" }.joined(separator: " ")
    }
  }

  private static func text(_ value: AttributeValue) -> String {
    switch value {
    case .string(let text): String(decoding: text, as: UTF8.self)
    case .number(let number): "N\(number)"
    case .bool(let flag): "\(flag)"
    case .null: "null"
    case .list(let values): "[\(values.map(text).joined(separator: ","))]"
    case .map(let map): "{\(map.elements.map { text($0.value) }.joined(separator: ","))}"
    default: "\(value.typeName)"
    }
  }

  private func refusal(_ text: String, numbers: [String] = []) -> String {
    do throws(RowError) {
      _ = try RowFile(text, of: table, numbers: numbers)
      return "accepted"
    } catch {
      return "\(error.line ?? 0): \(error.message)"
    }
  }

  private let both = ["customerId=a orderId=N1 total=N12.5", "customerId=b orderId=N2 total=N3"]

  /// One file in the forms in which people and AWS's tools write it.
  @Test(arguments: [
    #"{"customerId":"a","orderId":1,"total":12.50}"# + "\r\n" + #"{"customerId":"b","orderId":2,"total":3}"#,
    #"[{"customerId":"a","orderId":"1","total":12.5},"# + "\n" + #" {"customerId":"b","orderId":2,"total":3.0}]"#,
    #"{"customerId":"a","orderId":1,"total":12.5},"# + "\n\n" + #"{"customerId":"b","orderId":2,"total":3},"#,
    """
    {
      "Items": [
        {"customerId": {"S": "a"}, "orderId": {"N": "1"}, "total": {"N": "12.5"}},
        {"customerId": {"S": "b"}, "orderId": {"N": "2"}, "total": {"N": "3"}}
      ],
      "Count": 2
    }
    """,
    #"{"Item":{"customerId":{"S":"a"},"orderId":{"N":"1"},"total":{"N":"12.5"}}}"# + "\n"
      + #"{"Item":{"customerId":{"S":"b"},"orderId":{"N":"2"},"total":{"N":"3"}}}"#,
    #"{"RequestItems":{"orders":[{"PutRequest":{"Item":{"customerId":{"S":"a"},"orderId":{"N":"1"},"total":{"N":"12.5"}}}},"#
      + #"{"PutRequest":{"Item":{"customerId":{"S":"b"},"orderId":{"N":"2"},"total":{"N":"3"}}}}]}}"#,
    #"{"orders":[{"customerId":"a","orderId":1,"total":12.5},{"customerId":"b","orderId":2,"total":3}]}"#,
  ])
  func jsonInItsForms(text: String) throws { #expect(try items(text) == both) }

  @Test(arguments: [
    "customerId,orderId,total\na,1,12.5\nb,2,3\n", "customerId;orderId;total\r\na;1;12.5\r\nb;2;3\r\n;;\r\n",
    "customerId\torderId\ttotal\ra\t1\t12.5\rb\t2\t3\r", "sep=;\ncustomerId;orderId;total\n\na;1;12.5\nb;2;3",
    "Orders of March,,\n,,\ncustomerId,orderId,total\na,1,12.5\nb,2,3\n",
    "\"customerId\", \"orderId\" , \"total\"\n\"a\", 1, 12.5\nb,2\u{A0},3\n",
    "customerId , orderId, total\na, 1, 12.5\n b ,2,3\n", "customerId,orderId,total\na,1,12.5\n\u{FEFF}b,2,3\n\u{1A}",
    "customerId|orderId|total\na|1|12.5\nb|2|3\n",
    "```csv\ncustomerId,orderId,total\na,1,12.5\nb,2,3\n```\n",
    "Orders:\r\n~~~\r\ncustomerId;orderId;total\r\na;1;12.5\r\nb;2;3\r\n~~~\r\nThat is all.",
    "customerId,orderId,total\na,1,12.5\nb,2,3\n(2 rows)\n```",
    "```\ncustomerId,orderId,total\na,1,12.5\n```\nMore:\n```\ncustomerId,orderId,total\nb,2,3\n```",
  ])
  func csvInItsForms(text: String) throws { #expect(try items(text, numbers: ["total"]) == both) }

  @Test func plainValuesKeepTheirTypesAndKeysGetTheTables() throws {
    let row = #"{"customerId":7,"orderId":"1e2","day":null,"paid":true,"note":null,"lines":[{"a":1},"x"]}"#
    #expect(try items(row) == ["customerId=7 lines=[{N1},x] note=null orderId=N100 paid=true"])
  }

  @Test func cellsHoldWhatTheirMarksEnclose() throws {
    let text = "customerId,orderId,note\na,1,\"two\r\nlines, and \"\"marks\"\"\"\nb,02,007\n"
    #expect(
      try items(text) == [
        "customerId=a note=two\r\nlines, and \"marks\" orderId=N1", "customerId=b note=007 orderId=N2",
      ])
  }

  /// Nothing is guessed: a column becomes numbers only when somebody says so, and that is told.
  @Test func columnsOfNumbersAreTextAndTold() throws {
    let text = "customerId,orderId,total,zip\na,1,12.5,01234\nb,2,,10115\n"
    let file = try RowFile(text, of: table)
    #expect(file.items[0][Array("total".utf8)] == .text("12.5") && file.items[1][Array("total".utf8)] == nil)
    #expect(file.notes.count == 1 && file.notes[0].contains("all cells of total are numbers"))
    #expect(file.notes[0].contains("numbers: [total]"))
    #expect(try RowFile(text, of: table, numbers: ["total"]).notes.isEmpty)
  }

  @Test(arguments: [
    (
      #"{"customerId":"a","orderId":1}"# + "\n" + #"{"customerId":"a"}"#,
      "2: the row has no 'orderId', which is a key of orders"
    ),
    (#"[{"customerId":"a","orderId":1},"# + "\n" + #"{"id":"a"}]"#, "2: the row has no 'customerId'"),
    (#"{"customerId":"a","orderId":"x"}"#, "1: 'orderId' must be a number (N)"),
    (#"{"customerId":"","orderId":1}"#, "1: 'customerId' must be a text (S) that is not empty"),
    (#"{"customerId":{"S":"a"},"orderId":{"S":"1"}}"#, "1: 'orderId' must be a number (N)"),
    (#"{"customerId":{"S":"a"},"orderId":{"N":"1"},"x":5}"#, "1: 'x' is not a value in DynamoDB JSON"),
    ("{\"customerId\":\"a\",\n\"orderId\":1,\n}", "3: Malformed JSON: a comma has nothing after it"),
    ("[1]", "1: an object with an item's attributes is expected"), ("", "0: "), ("[]", "0: the file holds no rows"),
    ("customerId,orderId\na,1\nb,2\na,1.0\n", "4: the row has the same key (customerId, orderId) as the one in line 2"),
    ("CustomerID,orderId\na,1\n", "file has 'CustomerID', which is written differently"),
    ("customerId,orderId\na,1,5\n", "2: cell 3 has no column name"),
    ("customerId,orderId\na,1\norderId,customerId\n2,3\n", "line 3 repeats the header in another order"),
    ("customerId,orderId\na,1\nb,2\nTotal,3", "4: the row holds the totals"),
    ("customerId;orderId\na;1.500", "2: the key orderId has a point before three digits"),
    ("customerId,orderId,x,x\n", "1: column 4 of the header has the name of an earlier column"),
    ("customerId,orderId\n\"a,1\n", "2: cell 1 has a quotation mark"),
    ("customerId,orderId\n\"a\"b,1\n", "2: cell 1 has a quotation mark"),
    ("customerId,orderId\na,\n", "2: the row has no 'orderId'"),
  ])
  func whatCannotBeTakenIsRefusedWithItsLine(text: String, message: String) {
    #expect(refusal(text).contains(message), "\(refusal(text))")
  }

  @Test func numbersThatPeopleWriteOtherwiseAreRefusedWithoutTheirValue() {
    let message = refusal("customerId;orderId;total\na;1;1.234,50\n", numbers: ["total"])
    #expect(message.hasPrefix("2: the column total is not a number") && !message.contains("1.234,50"))
    #expect(refusal("customerId,orderId\na,1.23457E+18\n").contains("a spreadsheet has dropped digits"))
    #expect(refusal("customerId,orderId\na,1\n", numbers: ["totl"]).contains("there is no column 'totl'"))
  }

  @Test func numbersWithoutANameAreKeptAndASkippedTitleIsTold() throws {
    let text = "Orders\n,customerId,orderId\n17,a,1"
    #expect(try items(text) == ["column1=17 customerId=a orderId=N1"])
    #expect(try RowFile(text, of: table).notes.first == "text above the header was skipped (line 1, 1 in all)")
  }

  @Test func nestingIsBounded() {
    #expect(refusal(String(repeating: "[", count: 100_000)).contains("nested too deeply"))
  }
}
