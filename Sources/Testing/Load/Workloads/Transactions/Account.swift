internal import History
internal import Items
internal import Tables

/// An item of the workload `transfer`. It has a `balance`, a `version` that counts its writes, and the ids of its last
/// writers in `w0` (the newest), `w1` and so on. So one audit tells the order of several writes.
struct Account: Sendable, Equatable {
  static let openingBalance: Int64 = 100
  private static let writerNames: [StaticString] = ["w0", "w1", "w2", "w3", "w4", "w5", "w6", "w7"]
  static let attributeCount = 3 + writerNames.count
  private static let expression: String =
    "SET balance = balance + :amount, version = version + :one, w0 = :id"
    + zip(writerNames.dropFirst(), writerNames).map { ", \($0) = \($1)" }.joined()

  var balance: Int64
  var read: RecordedTransaction.Read

  static func key(_ number: Int) -> String { "a\(number)" }

  /// A new account, as a request within `BatchWriteItem`.
  static func row(_ number: Int) -> String {
    let writers: String = writerNames.map { #","\#($0)":{"N":"0"}"# }.joined()
    return #"{"PutRequest":{"Item":{"id":{"S":"\#(key(number))"},"balance":{"N":"\#(openingBalance)"},"#
      + #""version":{"N":"0"}\#(writers)}}}"#
  }

  /// The action that adds an amount, unless the balance would fall below zero.
  static func update(_ key: String, in table: String, by amount: Int64, id: UInt64) -> String {
    #"{"Update":{"TableName":"\#(table)","Key":{"id":{"S":"\#(key)"}},"UpdateExpression":"\#(expression)","#
      + #""ConditionExpression":"balance >= :least","ExpressionAttributeValues":{":amount":{"N":"\#(amount)"},"#
      + #"":least":{"N":"\#(-amount)"},":one":{"N":"1"},":id":{"N":"\#(id)"}}}}"#
  }

  static func get(_ key: String, in table: String) -> String {
    #"{"Get":{"TableName":"\#(table)","Key":{"id":{"S":"\#(key)"}}}}"#
  }

  /// The accounts in an answer to `TransactGetItems`; nil unless they are the ones that were asked for.
  static func list(_ answer: [UInt8], keys: [String]) -> [Account]? {
    let responses: [JSONValue] = (try? JSONValue(parsing: answer))?["Responses"]?.elements ?? []
    let accounts: [Account] = responses.compactMap { $0["Item"] }.compactMap { Account($0) }
    return accounts.map(\.read.key) == keys ? accounts : nil
  }

  init?(_ item: JSONValue) {
    self.init(key: item["id"]?["S"]?.text) { item[$0]?["N"]?.text ?? "" }
  }

  init?(_ item: AttributeMap) {
    self.init(key: item.string(named: "id")) { item.number(named: $0.description)?.description ?? "" }
  }

  private init?(key: String?, digits: (_ attribute: StaticString) -> String) {
    let writers: [UInt64] = Self.writerNames.compactMap { UInt64(digits($0)) }
    guard let key, let balance: Int32 = Int32(digits("balance")),
      let version: Int64 = Int64(digits("version")), writers.count == Self.writerNames.count
    else { return nil }
    self.balance = Int64(balance)
    read = RecordedTransaction.Read(key: key, counter: version, writers: Array(writers.prefix { $0 != 0 }))
  }
}
