internal import Items
internal import OS

/// What the tables and the mock of S3 hold after a start.
struct Remains: Sendable {
  var objects = StoredObjects()
  var items: [(name: ItemName, version: JSONValue)] = []
}

/// Finds the items that name an object which is not there. Pure.
///
/// An attribute is a link if the runs without failures leave it naming an object.
struct ObjectLinks {
  struct Broken {
    var item: ItemName
    var place: Measure
    /// Nil if it was never stored.
    var deletedObject: String?
    /// The item is as runs without failures leave it, so nothing tells a reader that its object is missing.
    var looksFinished: Bool
  }

  private struct Link {
    var item: ItemName
    var version: JSONValue
    var place: Measure
    var text: String
  }

  /// A shorter text is part of an object's name by chance.
  private static let nameLengthMin = 3

  private let mask: DataMask
  /// The masked texts of each link.
  private var usualTexts: [Measure: Set<String>] = [:]
  private var usualShapes: Set<Set<Measure>> = []

  init(_ baseline: Baseline) {
    mask = baseline.mask
    let usual = baseline.references.flatMap { zip($0.processes, $0.remains).prefix { $0.0.end.isSuccess }.map(\.1) }
    for remains in usual {
      let stored = Self.index(remains.objects.names)
      for link in texts(in: remains) where Self.object(namedBy: link.text, in: stored) != nil {
        usualTexts[link.place, default: []].insert(mask.masked(link.text))
        usualShapes.insert(shape(of: link))
      }
    }
    // Such as the name of a temporary object, which stays in the item.
    for place in usual.flatMap(broken).filter(\.looksFinished).map(\.place) { usualTexts[place] = nil }
  }

  func broken(in remains: Remains) -> [Broken] {
    let stored = Self.index(remains.objects.names)
    let deleted = Self.index(remains.objects.everStored.subtracting(remains.objects.names))
    return texts(in: remains).compactMap { link in
      guard let usual = usualTexts[link.place], Self.object(namedBy: link.text, in: stored) == nil else { return nil }
      let object = Self.object(namedBy: link.text, in: deleted)
      guard object != nil || usual.contains(mask.masked(link.text)) else { return nil }
      return Broken(
        item: link.item, place: link.place, deletedObject: object, looksFinished: usualShapes.contains(shape(of: link)))
    }
  }

  /// All texts of the items, their keys included.
  private func texts(in remains: Remains) -> [Link] {
    remains.items.flatMap { item, version -> [Link] in
      let family = mask.family(of: item)
      let keys = item.key.fields.map {
        let place = Measure(family: family, attribute: String(decoding: $0.name, as: UTF8.self), form: .text(""))
        return DataMask.Value(place: place, text: $0.value["S"]?.text ?? "")
      }
      return (keys + mask.values(in: version, of: item))
        .filter { $0.place.form != .sum && $0.text.count >= Self.nameLengthMin }
        .map { Link(item: item, version: version, place: $0.place, text: $0.text) }
    }
  }

  /// The item's attributes, and its texts but the link.
  private func shape(of link: Link) -> Set<Measure> {
    Set(
      mask.values(in: link.version, of: link.item).map {
        $0.place.form == .sum || $0.place == link.place ? $0.place : $0.place.with(.text(mask.masked($0.text)))
      })
  }

  private static func index(_ names: Set<String>) -> [Substring: [String]] {
    Dictionary(grouping: names.sorted(), by: stem)
  }

  /// The last part of a path, without its extensions.
  private static func stem(_ path: String) -> Substring {
    (path.split(separator: "/").last ?? "").split(separator: ".").first ?? ""
  }

  /// A link is a URL, a key, the end of a key, or the name of a file without its extensions.
  private static func object(namedBy text: String, in index: [Substring: [String]]) -> String? {
    index[stem(text)]?.first { name in
      let key = name.drop { $0 != "/" }
      return text.hasSuffix(key) || "/\(name)".hasSuffix("/\(text)") || stem(name) == text
    }
  }
}
