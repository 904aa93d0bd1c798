internal import Items
internal import Streams

/// All that PostgreSQL gets of an item's attributes.
struct MappedItem: Sendable {
  /// For `gantry_mirror`.
  let json: [UInt8]
  let outcome: MappingOutcome

  init(_ image: AttributeMap, _ shape: TableShape, _ schema: TargetSchema) {
    json = PlainJSON.object(image)
    outcome = schema.map(image, of: shape)
  }
}
