package import Items

/// Reads of structures and lists, member by member. A null member counts as absent, as in the service.
extension JSONReader {
  package mutating func eachMember(
    _ read: (JSONName, inout JSONReader) throws(ItemError) -> Void
  ) throws(ItemError) {
    guard try peek() == .object else { throw ItemError(.serialization, "Unexpected field type") }
    try beginObject()
    try members(read)
  }

  /// For the elements of lists and maps, whose mismatches the service reports with the shape's name.
  package mutating func eachMember(
    of shape: StaticString, _ read: (JSONName, inout JSONReader) throws(ItemError) -> Void
  ) throws(ItemError) {
    try beginElement(shape)
    try members(read)
  }

  /// Reads a body that is one structure, to its end.
  package static func eachMember(
    of body: UnsafeBufferPointer<UInt8>, _ read: (JSONName, inout JSONReader) throws(ItemError) -> Void
  ) throws(APIError) {
    do throws(ItemError) {
      var reader = JSONReader(request: body)
      try reader.eachMember(read)
      try reader.finish()
    } catch {
      throw APIError(error)
    }
  }

  private mutating func members(
    _ read: (JSONName, inout JSONReader) throws(ItemError) -> Void
  ) throws(ItemError) {
    while let name = try nextKey() {
      if try skipNull() { continue }
      try read(name, &self)
    }
  }

  package mutating func readList<Element>(
    _ read: (inout JSONReader) throws(ItemError) -> Element
  ) throws(ItemError) -> [Element] {
    var elements: [Element] = []
    try beginList()
    while try nextElement() { elements.append(try read(&self)) }
    return elements
  }
}
