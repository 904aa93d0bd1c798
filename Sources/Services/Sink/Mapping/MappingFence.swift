/// The mapping that a sink works with. The sink may write only while the database has the same one: otherwise it would
/// use up changes that the new mapping needs.
package struct MappingFence: Sendable {
  /// The mirrored table.
  package let table: String
  package let text: String

  package init(table: String, text: String) {
    self.table = table
    self.text = text
  }
}
