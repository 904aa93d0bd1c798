import Bytes
import Items

/// The top-level attributes that a reader needs of each item. A node may leave out the others, and a node of the release before
/// does not. So the coordinator still applies the whole projection.
public struct WantedAttributes: Equatable, Sendable {
  /// Ascending, each once.
  private let names: [[UInt8]]

  public init(_ names: [[UInt8]]) { self.names = Set(names).sorted { $0.lexicographicallyPrecedes($1) } }

  func encode(into writer: inout ByteWriter) { writer.array(names) { $0.blob($1) } }

  init(from reader: inout ByteReader) throws(MalformedBytes) {
    names = try reader.array { (input) throws(MalformedBytes) in try input.blob() }
  }

  /// The answer to a get or a page, without the other attributes.
  public func trim(_ answer: Answer) -> Answer {
    switch answer {
    case .item(let item?): return .itemPart(trim(item), wholeBytes: UInt32(clamping: item.sizeBytes))
    case .page(var page):
      page.items = page.items.map(trim)
      return .page(page)
    default: return answer
    }
  }

  /// A damaged item stays whole, and its reader finds the damage.
  private func trim(_ item: EncodedItem) -> EncodedItem { (try? item.subset(names)) ?? item }
}
