internal import Bytes

/// Checks a narrative's XHTML (txt-1), and finds its links.
///
/// Applications show it as HTML. So it also refuses what HTML reads in another way than XML does, such as CDATA.
struct NarrativeScan {
  enum Fault: String, Error {
    case malformed = "A narrative is one well-formed XHTML <div>, without CDATA or declarations."
    case element = "txt-1: A narrative has only elements for text, lists, tables, links and images, in lower case."
    case active = "txt-1: A narrative cannot have event attributes, or links and styles that could run a script."
  }

  /// Those of txt-1, and others that only format text.
  private static let elements = Set(
    """
    a abbr acronym address area article b bdo big blockquote br caption center cite code col colgroup dd del dfn div \
    dl dt em figcaption figure font footer h1 h2 h3 h4 h5 h6 header hr i img ins kbd li map mark ol p pre q s samp \
    section small span strike strong sub sup table tbody td tfoot th thead tr tt u ul var
    """.split(separator: " ").map(String.init))
  private static let addresses = ["href", "src", "cite", "longdesc", "background", "base"]

  /// The values of `href` and `src`, as slices of the text.
  private(set) var links: [ArraySlice<UInt8>] = []
  private var rest: ArraySlice<UInt8>
  private var open: [String] = []

  init(_ text: [UInt8]) throws(Fault) {
    rest = text.drop(while: \.isBlank)
    guard rest.skip("<"), name() == "div" else { throw .malformed }
    try startTag("div")
    while !open.isEmpty {
      rest.take { !$0.is("<") }
      if rest.skip("</") {
        guard name() == open.popLast(), rest.skip(">") else { throw .malformed }
      } else if rest.skip("<!--") {
        guard !rest.skip(">"), !rest.skip("->") else { throw .malformed }
        rest = text[(text.position(of: Array("--".utf8), from: rest.startIndex) ?? text.count)...]
        guard rest.skip("-->") else { throw .malformed }
      } else {
        guard rest.skip("<") else { throw .malformed }
        try startTag(name())
      }
    }
    guard rest.allSatisfy(\.isBlank) else { throw .malformed }
  }

  private mutating func name() -> String {
    defer { rest.take(while: \.isBlank) }
    return rest.take { $0.isAlphanumeric || $0.is(":") || $0.is("-") || $0.is("_") }.decoded
  }

  private mutating func startTag(_ element: String) throws(Fault) {
    guard Self.elements.contains(element) else { throw element.isEmpty ? .malformed : .element }
    while !rest.skip("/>") {
      if rest.skip(">") { return open.append(element) }
      let attribute = name().lowercased()
      guard !attribute.isEmpty, rest.skip("=") else { throw .malformed }
      let value = try quoted()
      if Self.isActive(attribute, value) { throw .active }
      if attribute == "href" || attribute == "src" { links.append(value) }
    }
  }

  private mutating func quoted() throws(Fault) -> ArraySlice<UInt8> {
    rest.take(while: \.isBlank)
    guard let quote = rest.popFirst(), quote.is("\"") || quote.is("'") else { throw .malformed }
    let value = rest.take { $0 != quote && !$0.is("<") }
    guard rest.popFirst() == quote else { throw .malformed }
    rest.take(while: \.isBlank)
    return value
  }

  private static func isActive(_ attribute: String, _ value: ArraySlice<UInt8>) -> Bool {
    func folded(_ text: ArraySlice<UInt8>) -> [UInt8] {
      text.filter { !$0.isBlank }.map { $0.isLetter ? $0 | 0x20 : $0 }
    }
    if attribute.hasPrefix("on") { return true }
    if attribute == "style" {
      let style = folded(value)
      return ["script:", "expression("].contains { style.holds(Array($0.utf8)) }
    }
    guard addresses.contains(where: attribute.hasSuffix), let end = value.firstIndex(where: ":/?#&".utf8.contains)
    else { return false }
    // An entity could spell any scheme.
    guard value[end].is(":") else { return value[end].is("&") }
    let scheme = folded(value[..<end])[...].decoded
    return scheme.hasSuffix("script") || scheme == "data" && attribute != "src"
  }
}
