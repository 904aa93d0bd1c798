/// Remembers the syntax of expressions by their text. Applications send a few texts again and again with other values.
///
/// It holds only what the text alone decides: no substitutions and no errors. Confined to one loop.
public final class SyntaxCache {
  private var conditions = SyntaxTable<ParsedNode>()
  private var updates = SyntaxTable<ParsedUpdate>()
  private var projections = SyntaxTable<[ParsedPath]>()

  public init() {}

  /// All kinds of conditions have one grammar. The kind only words the errors.
  func condition(_ text: [UInt8], kind: ExpressionKind) throws(ExpressionError) -> ParsedNode {
    try conditions.syntax(of: text) { (text) throws(ExpressionError) in try ConditionParser.parse(text, kind: kind) }
  }

  func update(_ text: [UInt8]) throws(ExpressionError) -> ParsedUpdate {
    try updates.syntax(of: text, parse: UpdateParser.parse)
  }

  func projection(_ text: [UInt8]) throws(ExpressionError) -> [ParsedPath] {
    try projections.syntax(of: text, parse: Projection.parsePaths)
  }
}

/// The texts of one grammar. It forgets all of them when they would exceed ``ExpressionLimits/cachedBytesMax``.
struct SyntaxTable<Syntax> {
  private struct Text: Hashable {
    let bytes: [UInt8]

    /// An array would hash its bytes one by one.
    func hash(into hasher: inout Hasher) { bytes.withUnsafeBytes { hasher.combine(bytes: $0) } }
  }

  private var known: [Text: Syntax] = [:]
  private var textBytes = 0

  mutating func syntax(
    of text: [UInt8], parse: ([UInt8]) throws(ExpressionError) -> Syntax
  ) throws(ExpressionError) -> Syntax {
    if let syntax = known[Text(bytes: text)] { return syntax }
    let syntax = try parse(text)
    if textBytes + text.count > ExpressionLimits.cachedBytesMax { self = SyntaxTable() }
    known[Text(bytes: text)] = syntax
    textBytes += text.count
    return syntax
  }
}
