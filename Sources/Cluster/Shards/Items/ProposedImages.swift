import Items
import Messages

/// The newest proposed image of each item whose write is not applied yet, so that writes to one key need not wait for
/// each other.
///
/// Only leaders have such images, and use them only for later writes. A leader drops them when it steps down.
struct ProposedImages {
  struct Image {
    /// Nil for a delete.
    var item: EncodedItem?
    /// Of an item with replicas in other regions.
    var versions: GroupVersions?
    var index: UInt64
  }

  /// An array would feed its bytes to the hasher one by one.
  private struct Key: Hashable {
    let bytes: [UInt8]

    func hash(into hasher: inout Hasher) { bytes.withUnsafeBytes { hasher.combine(bytes: $0) } }
  }

  private var images: [Key: Image] = [:]

  subscript(key: [UInt8]) -> Image? { images[Key(bytes: key)] }

  mutating func propose(_ key: [UInt8], _ item: EncodedItem?, _ versions: GroupVersions? = nil, at index: UInt64) {
    images[Key(bytes: key)] = Image(item: item, versions: versions, index: index)
  }

  /// The entry at `index` is in the store now.
  mutating func applied(_ key: [UInt8], at index: UInt64) {
    guard !images.isEmpty, let place = images.index(forKey: Key(bytes: key)), images.values[place].index <= index else {
      return
    }
    images.remove(at: place)
  }

  mutating func removeAll() { images.removeAll(keepingCapacity: true) }

  var count: Int { images.count }
}
