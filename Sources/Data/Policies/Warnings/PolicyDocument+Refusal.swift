extension PolicyDocument {
  /// Why DynamoDB refuses the actions of this resource policy, in its words. Nil if they fit the table or stream.
  package func refusalByDynamoDB(ofStream: Bool) -> String? {
    let actions = statements.flatMap(\.actions.entries).map(\.bytes).filter { $0 != WildcardPattern("*").bytes }
    guard actions.allSatisfy({ $0.starts(with: PolicyActions.prefix.utf8) }) else {
      return "Action field includes AWS services that are inconsistent with specified vendor"
    }
    // A pattern with wildcards is not valid UTF-8.
    let names = actions.compactMap { String(validating: $0, as: UTF8.self) }
    var invalid = Set(names.filter { !PolicyActions.fitsResourcePolicy($0, ofStream: ofStream) })
    guard !invalid.isEmpty else { return nil }
    // Only the text has the author's spelling.
    let written = text.split(separator: "\"").filter { invalid.remove($0.lowercased()) != nil }
    return "The following action names are invalid: " + written.map { "\"\($0)\"" }.joined(separator: ", ")
  }
}
