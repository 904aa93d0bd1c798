package import Items

/// Reads a list that the API gives page by page. The caller makes the calls, with its own retries.
package enum AnswerPages {
  /// - Parameter page: calls `ListTables` with this `ExclusiveStartTableName`; null for the first page.
  package static func tableNames(_ page: (JSONValue) async throws -> JSONValue) async throws -> [String] {
    try await elements("TableNames", next: "LastEvaluatedTableName", page).compactMap(\.text)
  }

  /// - Parameter page: gets the member `next` of the page before; null for the first.
  package static func elements(_ list: StaticString, next: StaticString, _ page: (JSONValue) async throws -> JSONValue)
    async throws -> [JSONValue]
  {
    var (all, start): ([JSONValue], JSONValue) = ([], .null)
    repeat {
      let answer: JSONValue = try await page(start)
      all += answer[list]?.elements ?? []
      start = answer[next] ?? .null
    } while start.text != nil
    return all
  }
}
