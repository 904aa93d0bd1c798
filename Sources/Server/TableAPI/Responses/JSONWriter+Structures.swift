package import Items

/// Members of answers. One whose value is nil is left out.
extension JSONWriter {
  package static func answer(_ members: (inout JSONWriter) -> Void) -> [UInt8] {
    var writer: JSONWriter = JSONWriter(capacity: 1_024)
    writer.beginObject()
    members(&writer)
    writer.endObject()
    return writer.bytes
  }

  package mutating func structure(_ name: StaticString, _ members: (inout JSONWriter) -> Void) {
    key(name)
    beginObject()
    members(&self)
    endObject()
  }

  package mutating func structures<Element>(
    _ name: StaticString, _ elements: [Element], _ members: (Element, inout JSONWriter) -> Void
  ) {
    key(name)
    beginArray()
    for element in elements {
      beginObject()
      members(element, &self)
      endObject()
    }
    endArray()
  }

  package mutating func whole(_ name: StaticString, _ value: UInt64?) {
    guard let value else { return }
    key(name)
    integer(Int(clamping: value))
  }

  package mutating func moment(_ name: StaticString, _ milliseconds: UInt64?) {
    guard let milliseconds else { return }
    key(name)
    seconds(milliseconds: Int(clamping: milliseconds))
  }
}
