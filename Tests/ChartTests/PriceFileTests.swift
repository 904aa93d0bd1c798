import Testing

@testable import Records

@Suite struct PriceFileTests {
  @Test(arguments: [
    "code,price,agent,unit\n0070,120.50,,\nQ9967,0.42,Iohexol 350,ml\n",
    "CODE;Description;Price;Agent;Unit\r\n0070;Head, plain;120,5;;exam\r\nQ9967;;0,42;Iohexol 350;mL\r\n;;;;\r\n",
    "Price list\n\nUnit\tAgent\tPrice\tCode\n\t\t120.50\t0070\nml\tIohexol 350\t0.42\tQ9967",
    "code , price , agent , unit\n 0070\u{A0}, \"120,50\"\nQ9967 , 0.42 , Iohexol 350 , ml\n0070,120.5\n",
    "code,price,agent,unit\n\"=\"\"0070\"\"\",120.50,,\nQ9967,0.42,Iohexol 350,ml\n",
  ])
  func spreadsheetsSaveOneListInManyForms(text: String) throws {
    #expect(
      try PriceFile(text).prices.map(PriceFile.cells) == [
        ["0070", "120.50", "", "exam"], ["Q9967", "0.42", "Iohexol 350", "ml"],
      ])
  }

  @Test(arguments: [
    ("X2,1.200,,", "an amount"), ("X2,-5,,", "an amount"), ("X2,,,", "price is missing"), (",5,,", "a code has"),
    ("X2,120,50,", "quotation marks"), ("X2,5,,ml", "needs an agent"), ("X2,5,Iohexol,mg", "the unit"),
    ("x1,11,,", "line 2 has the same code"), ("1.23457E+18,5,,", "dropped digits"), ("X2,5,,,7", "no column name"),
  ])
  func aFaultNamesItsLine(row: String, words: String) {
    let fault = #expect(throws: PriceFile.Fault.self) { try PriceFile("code,price,agent,unit\nX1,10,,\n\(row)\n") }
    #expect(fault?.line == 3)
    #expect(fault?.message.contains(words) == true)
  }

  @Test(arguments: ["", "code,price\n", "X1,10\n", "code,price,Price\nX1,10,12\n"])
  func aFileWithoutClearPricesIsRefused(text: String) {
    #expect(throws: PriceFile.Fault.self) { try PriceFile(text) }
  }

  @Test func formulasAreWrittenAsTextsAndReadAsTheyWere() throws {
    let codes = ["=1+1", "'=1+1", "@A", "-1", "'A", "A,\"B\"", "=\"1\""]
    let prices = try codes.map { try Price(code: $0, amount: Money(typed: "1")) }
    let text = PriceFile.text(of: prices)
    #expect(text.contains("\n\"'=1+1\",1.00"))
    #expect(try PriceFile(text).prices == prices)
  }
}
