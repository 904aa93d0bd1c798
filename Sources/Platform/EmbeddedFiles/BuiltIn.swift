/// The YAML files of one folder in `Cluster`. Commands take their names instead of a path, wherever the binary is.
package enum BuiltIn: String {
  case topologies, workloads, mappings, drills
  /// These have no load, and run only around a command.
  case applicationDrills = "drills/applications"

  /// Sorted, and without `.yaml`.
  package var names: [String] {
    EmbeddedFolder.cluster.texts.keys.filter { $0.hasPrefix(rawValue + "/") }
      .map { String($0.dropFirst(rawValue.count + 1).dropLast(".yaml".count)) }
      .filter { !$0.contains("/") }.sorted()
  }

  /// Nil for a name that is not built in.
  package func text(_ name: String) -> String? {
    name.contains("/") ? nil : EmbeddedFolder.cluster.texts["\(rawValue)/\(name).yaml"]
  }
}
