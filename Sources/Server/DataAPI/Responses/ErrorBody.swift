internal import Expressions
package import HTTPServer
internal import Items

/// Errors in the form of the AWS JSON 1.0 protocol.
package enum ErrorBody {

  package static func answer(_ error: APIError) -> HTTPAnswer {
    HTTPAnswer(status: error.status, style: .amazon, contentType: HTTPAnswer.jsonType, body: bytes(error))
  }

  static func bytes(_ error: APIError) -> [UInt8] {
    var writer: JSONWriter = opening(error)
    writer.endObject()
    return writer.bytes
  }

  /// The answer for a cancelled transaction. Its reasons may hold 4 MB of items.
  static func answer(cancelled error: APIError, _ longAnswers: LongAnswers, _ reply: @escaping (HTTPAnswer) -> Void) {
    var writer: JSONWriter = opening(error)
    writer.key("CancellationReasons")
    longAnswers.finish(writer, withListOf: error.reasons.map(\.item)) { position, writer in
      error.reasons[position].write(to: &writer)
    } done: { body in
      reply(HTTPAnswer(status: error.status, style: .amazon, contentType: HTTPAnswer.jsonType, body: body))
    }
  }

  private static func opening(_ error: APIError) -> JSONWriter {
    var writer = JSONWriter(capacity: 192)
    writer.beginObject()
    writer.key("__type")
    writer.string("\(error.type)")
    if let message = error.message {
      writer.key(error.messageKey)
      writer.string(message)
    }
    if let item = error.item {
      writer.key("Item")
      writer.stored(item)
    }
    return writer
  }
}

extension JSONWriter {
  /// An item that a replica sent. Frames are checksummed, so that damage here is a bug of this program.
  ///
  /// - Parameter projection: what was asked for of it; nil: all.
  mutating func stored(_ item: EncodedItem, _ projection: Projection? = nil) {
    if let projection { return self.item(projection.applied(to: item)) }
    guard (try? self.item(item)) != nil else { fatalError("A replica answered with an item that cannot be read.") }
  }
}
