internal import PostgreSQL

/// Follows references between the resources of a datastore. A step selects the serials that `d.serial` leads to.
struct SearchLinks: Sendable {
  let ownScope: Int

  init(base: String) { ownScope = SearchValue.scope(Array(base.utf8.dropLast(base.last == "/" ? 1 : 0))) }

  var isLocal: SQL { "scope IN (0, \(ownScope))" }

  static func follow(_ step: SQL, from serials: SQL) -> SQL {
    "SELECT reached.serial FROM (\(serials)) d, LATERAL (\(step) OFFSET 0) reached"
  }

  /// The step to the resources that it refers to.
  func targets(by slots: [SearchSlot], ofType type: String? = nil) -> SQL {
    """
    SELECT t.serial FROM (
        SELECT v.* FROM \(SearchTables.rows()) v JOIN \(Self.table(slots)) ON substr(key, 1, 2) = space
        WHERE parameters & bits <> 0 AND \(isLocal) OFFSET 0) v,
      LATERAL (
        SELECT serial, type FROM (SELECT * FROM resources WHERE id = encode(substr(v.key, 3), 'escape') OFFSET 0) r
        WHERE type = encode(v.detail, 'escape')
        UNION ALL
        SELECT serial, (SELECT type FROM resources WHERE serial = u.serial) FROM search_values u
        WHERE v.detail IS NULL AND key = \(SearchSlot.canonicalURLs.space) || substr(v.key, 3)
          AND (v.text IS NULL OR text = v.text)
        OFFSET 0) t
    WHERE \(Self.target(is: type))
    """
  }

  /// The step to the resources that refer to it, if it has the type.
  func referrers(by slots: [SearchSlot], toType type: String? = nil) -> SQL {
    """
    SELECT v.serial FROM (SELECT * FROM resources WHERE serial = d.serial OFFSET 0) t,
      LATERAL (
        SELECT convert_to(t.id, 'UTF8'), convert_to(t.type, 'UTF8'), NULL::bytea
        UNION ALL
        SELECT substr(key, 3), NULL, text FROM \(SearchTables.rows()) u WHERE \(SearchSlot.canonicalURLs.hasKey)
      ) n (name, type, version),
      \(Self.table(slots)),
      LATERAL (
        SELECT serial FROM search_values WHERE key = space || n.name AND parameters & bits <> 0 AND \(isLocal)
          AND detail IS NOT DISTINCT FROM n.type AND (detail IS NOT NULL OR text IS NULL OR text = n.version)
        OFFSET 0) v
    WHERE \(Self.target(is: type))
    """
  }

  private static func target(is type: String?) -> SQL { type.map { "t.type = \(text: $0)" } ?? "TRUE" }

  private static func table(_ slots: [SearchSlot]) -> SQL {
    let merged = Array(Dictionary(slots.map { ($0.space, $0.bits) }, uniquingKeysWith: |))
    let spaces = Parameter.array(ArrayColumn(.bytea, merged.map(\.key)))
    return "unnest(\(spaces), \(list: merged.map(\.value))) slots (space, bits)"
  }
}
