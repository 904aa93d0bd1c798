public import Bytes

/// Lays out what one turn has for one process as frames of bounded length.
///
/// ```
/// header (as given) | count (varint) | that many elements
/// ```
public enum BoundedFrames {
  /// A frame ends with the element that takes it beyond this, so that none comes near the transport's limit.
  public static let bytesMax = 4 << 20

  /// As many frames as it takes, usually one; none for no elements.
  @inlinable public static func encode<Element>(
    header: [UInt8] = [], _ elements: [Element], bytesExpected: Int = 0, _ write: (inout ByteWriter, Element) -> Void
  ) -> [[UInt8]] {
    var frames: [[UInt8]] = []
    var first: Int = 0
    while first < elements.count {
      var frame: ByteWriter = ByteWriter(capacity: min(max(bytesExpected, 960), bytesMax))
      frame.raw(header)
      frame.count(elements.count - first)
      let start: Int = frame.count
      var end: Int = first
      repeat {
        write(&frame, elements[end])
        end += 1
      } while end < elements.count && frame.count - start < bytesMax
      if end < elements.count { correct(count: end - first, at: header.count..<start, in: &frame) }
      frames.append(frame.bytes)
      first = end
    }
    return frames
  }

  @usableFromInline static func correct(count: Int, at place: Range<Int>, in frame: inout ByteWriter) {
    var number: ByteWriter = ByteWriter()
    number.count(count)
    frame.bytes.replaceSubrange(place, with: number.bytes)
  }
}
