package import ServiceKit
package import Settings

/// The table and the bucket in which a service of a topology keeps its data, and the department that it works for.
package struct ServiceStorage: Sendable {
  package let table: String
  private let bucket: String
  private let backsUp: Bool
  package let orders: String?

  /// - Parameter content: what errors call the bucket's objects.
  package init(of key: String, _ section: SettingsSection, in topology: TopologyFacts, content: String)
    throws(SettingsError)
  {
    guard let documents = topology.services.lazy.compactMap({ $0 as? DocumentService }).first else {
      throw topology.file.refusal(of: key, "needs 'documents' to keep its \(content)")
    }
    (table, bucket, backsUp) = (try section.text("table"), try section.text("bucket"), documents.backsUp)
    orders =
      section.has("orders") ? try topology.table("orders", of: section) : topology.file.value("gateway")?["table"]?.text
    if table == documents.table || table == orders { throw section.refusal(of: "table", "must be a table of its own") }
    if !backsUp, topology.tablesWithRecovery.contains(table) {
      throw section.refusal(
        of: "table", "would be recovered without \(content); give 'documents' the key 'backup: true'")
    }
    for right in topology.services.flatMap(\.rights) {
      if case .ownBucket(bucket) = right { throw section.refusal(of: "bucket", "must be a bucket of its own") }
    }
  }

  package var tables: [ServiceTable] {
    [ServiceTable(request: DocumentCatalogue.definition(of: table), needsRecovery: backsUp)]
  }

  package var rights: [TableRight] { [.write(table), .ownBucket(bucket)] }

  package func settings(at place: ServicePlace) -> [ServiceSetting] {
    place.api + [
      .init("table", table), .init("createTable", false), .init("documents", place.url(of: DocumentService.role)),
      .init("bucket", bucket), .init("orders", orders),
    ]
  }
}
