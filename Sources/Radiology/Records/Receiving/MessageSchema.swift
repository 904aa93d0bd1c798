/// Items that tell which message caused them.
package protocol MessageSchema: ItemSchema {}

extension MessageSchema {
  package var sender: TextAttribute { Attribute("sender") }
  /// MSH-10.
  package var controlId: TextAttribute { Attribute("controlId") }
  package var event: TextAttribute { Attribute("event") }
  package var receivedAt: TextAttribute { Attribute("receivedAt") }
}

/// Such items that a command lists for a person to settle.
protocol ListedMessageSchema: MessageSchema {}

extension ListedMessageSchema {
  /// Repeats the sort key.
  var id: TextAttribute { Attribute("id") }
}
