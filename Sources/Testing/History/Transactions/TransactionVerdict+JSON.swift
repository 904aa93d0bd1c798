internal import Items

extension TransactionVerdict {
  /// One line, with its line break.
  ///
  /// - Parameter file: the history's name.
  public func json(file: String) -> [UInt8] {
    let counts: [(String, Int)] = [
      ("committed", committed), ("aborted", aborted), ("unknown", unknown), ("writes", writes),
      ("orderedWrites", orderedWrites),
    ]
    var writer: JSONWriter = JSONWriter()
    writer.beginObject()
    for (name, text) in [("file", file)] + texts {
      writer.key(Array(name.utf8))
      writer.string(text)
    }
    for (name, count) in counts {
      writer.key(Array(name.utf8))
      writer.integer(count)
    }
    writer.endObject()
    return writer.bytes + [UInt8(ascii: "\n")]
  }

  private var texts: [(String, String)] {
    switch judgement {
    case .serializable: [("verdict", "serializable")]
    case .violation(let anomaly): [("verdict", "violation"), ("evidence", anomaly.description)]
    case .tooLittle(let reason): [("verdict", "tooLittle"), ("evidence", reason)]
    }
  }
}
