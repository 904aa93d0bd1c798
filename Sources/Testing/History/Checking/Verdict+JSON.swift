internal import Items

extension Verdict {
  /// One line, with its line break.
  ///
  /// - Parameter file: the history's name.
  public func json(file: String) -> [UInt8] {
    var writer = JSONWriter()
    writer.beginObject()
    writer.key("file")
    writer.string(file)
    writer.key("verdict")
    writer.string(word)
    for (name, count) in [("operations", operations), ("unknown", unknown), ("steps", steps)] {
      writer.key(Array(name.utf8))
      writer.integer(count)
    }
    switch judgement {
    case .linearizable: break
    case .violation(let key, let evidence):
      writer.key("key")
      writer.string(key)
      writer.key("evidence")
      writer.string(evidence)
    case .exhausted(let key):
      writer.key("key")
      writer.string(key)
    }
    writer.endObject()
    return writer.bytes + [UInt8(ascii: "\n")]
  }

  private var word: String {
    switch judgement {
    case .linearizable: telling > 0 ? "linearizable" : "tooLittle"
    case .violation: "violation"
    case .exhausted: "exhausted"
    }
  }
}
