internal import Environment
internal import Items

extension LongAnswers {
  /// Finishes a body whose last member is a list with one element for each item. A short one is written at once.
  ///
  /// - Parameters:
  ///   - opening: the body up to the name of that member.
  ///   - element: writes the element at a position.
  func finish(
    _ opening: JSONWriter, withListOf items: [EncodedItem?], element: @escaping (Int, inout JSONWriter) -> Void,
    done: @escaping ([UInt8]) -> Void
  ) {
    let sizes: [Int] = items.map { $0?.bytes.count ?? 0 }
    var writer: JSONWriter = opening
    var next: Int = 0
    func goOn(until isOver: (Int) -> Bool) -> Bool {
      while next < sizes.count {
        element(next, &writer)
        next += 1
        if isOver(sizes[next - 1]) { return false }
      }
      writer.endArray()
      writer.endObject()
      done(writer.bytes)
      return true
    }
    writer.beginArray()
    if sizes.reduce(0, +) < Self.bytesMin {
      _ = goOn { _ in false }
    } else {
      write { slice in goOn { slice.isOver(afterBytes: $0) } }
    }
  }
}
