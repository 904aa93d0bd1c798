internal import Items

extension RecordedTransaction {
  /// One line of a history, with its line break.
  public var json: [UInt8] {
    let reads: [String] = reads.map {
      let writers: String = $0.writers.map { String($0) }.joined(separator: ",")
      return #"{"key":\#(Self.quoted($0.key)),"counter":\#($0.counter),"writers":[\#(writers)]}"#
    }
    let writes: [String] = writes.map { write in
      let counter: String = write.counter.map { #","counter":\#($0)"# } ?? ""
      return #"{"key":\#(Self.quoted(write.key))\#(counter)}"#
    }
    let head: String = #"{"id":\#(id),"invoked":\#(invoked),"returned":\#(returned),"outcome":"\#(outcome.rawValue)","#
    let tail: String = #""reads":[\#(reads.joined(separator: ","))],"writes":[\#(writes.joined(separator: ","))]}"#
    return Array("\(head)\(tail)\n".utf8)
  }

  private static func quoted(_ text: String) -> String {
    var writer: JSONWriter = JSONWriter()
    writer.string(text)
    return String(decoding: writer.bytes, as: UTF8.self)
  }

  /// Whether a line is about a transaction and not about a register.
  static func isMeant(by text: [UInt8]) -> Bool { (try? JSONValue(parsing: text))?["id"] != nil }

  init(parsing text: [UInt8], line: Int) throws(HistoryError) {
    guard let json: JSONValue = try? JSONValue(parsing: text), json.memberCount == 6,
      let id: UInt64 = json["id"]?.whole(), let invoked: Int64 = json["invoked"]?.whole(),
      let returned: Int64 = json["returned"]?.whole(),
      let outcome: Outcome = Outcome(rawValue: json["outcome"]?.text ?? "")
    else {
      throw HistoryError(
        line: line,
        message: "a transaction has id, invoked, returned, outcome (committed, aborted or unknown), reads and writes")
    }
    guard let reads: [Read] = json["reads"]?.list(Self.read) else {
      throw HistoryError(line: line, message: "each of 'reads' has key, counter and writers")
    }
    guard let writes: [Write] = json["writes"]?.list(Self.write) else {
      throw HistoryError(line: line, message: "each of 'writes' has a key, and may have a counter")
    }
    self.init(id: id, invoked: invoked, returned: returned, outcome: outcome, reads: reads, writes: writes)
  }

  private static func read(_ json: JSONValue) -> Read? {
    guard json.memberCount == 3, let key: String = json["key"]?.text, let counter: Int64 = json["counter"]?.whole(),
      let writers: [UInt64] = json["writers"]?.list({ (id: JSONValue) -> UInt64? in id.whole() })
    else { return nil }
    return Read(key: key, counter: counter, writers: writers)
  }

  private static func write(_ json: JSONValue) -> Write? {
    let counter: Int64? = json["counter"]?.whole()
    guard json.memberCount == (counter == nil ? 1 : 2), let key: String = json["key"]?.text else { return nil }
    return Write(key: key, counter: counter)
  }
}

extension JSONValue {
  fileprivate var memberCount: Int { if case .object(let members) = self { members.count } else { 0 } }

  fileprivate func whole<Value: FixedWidthInteger>() -> Value? {
    guard case .number(let digits) = self else { return nil }
    return Value(String(decoding: digits, as: UTF8.self))
  }

  /// Nil unless every element can be read.
  fileprivate func list<Value>(_ read: (JSONValue) -> Value?) -> [Value]? {
    let values: [Value]? = elements?.compactMap(read)
    return values?.count == elements?.count ? values : nil
  }
}
