/// One row has one value of one resource, for all parameters that find this value. See ``SearchValue`` for its columns.
package enum SearchTables {
  package static let names = ["search_values"]

  /// No column can refuse a value. The `+ 0` keeps the planner from reading the whole table for the order of serials.
  package static let definition = """
    CREATE TABLE search_values (
      serial bigint NOT NULL, parameters bigint NOT NULL, scope bigint NOT NULL, item integer NOT NULL,
      key bytea NOT NULL, high bytea, text bytea, detail bytea)
      WITH (autovacuum_vacuum_insert_scale_factor = 0.05);
    ALTER TABLE search_values ALTER text SET STATISTICS 0, ALTER detail SET STATISTICS 0;
    CREATE INDEX ON search_values ((serial + 0));
    CREATE INDEX ON search_values (key, serial) INCLUDE (parameters, scope);
    CREATE INDEX ON search_values (high) INCLUDE (serial, parameters, scope) WHERE high IS NOT NULL;
    """

  /// The rows of one resource. `OFFSET 0` hides other conditions, which could lead to another index.
  static func rows(of serial: SQL = "d.serial") -> SQL {
    "(SELECT * FROM search_values WHERE serial + 0 = \(serial) OFFSET 0)"
  }
}
