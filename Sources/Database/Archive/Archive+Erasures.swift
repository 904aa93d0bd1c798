import Environment

extension Archive {
  /// The texts that `gantry patient erase` has stored. Only that command knows their format.
  public func erasures() throws -> [String] {
    var names: [String] = []
    try store.forEach(prefix: "cluster/erasures/") { names.append($0.name) }
    return try names.map { String(decoding: try store.get($0), as: UTF8.self) }
  }
}
