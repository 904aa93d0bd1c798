import Catalog
import Settings

extension NodeSettings {
  /// The rules as the catalog has them.
  var residencies: [TableResidency] {
    Set(residency.map(\.table)).sorted().map { table in
      let rules = residency.filter { $0.table == table }.map(\.rule)
      return TableResidency(table: table, residency: Residency(rules: rules))
    }
  }
}

extension ResidencySettings {
  fileprivate var rule: Residency.Rule {
    let lists: [([String], Residency.Treatment)] = [
      (keep, .keep), (drop, .drop), (hash, .hash), (mask, .mask),
    ]
    return Residency.Rule(
      region: region, otherwise: otherwise.stored,
      attributes: lists.flatMap { names, treatment in
        names.map { Residency.Attribute(name: Array($0.utf8), treatment: treatment) }
      })
  }
}

extension ResidencyTreatment {
  fileprivate var stored: Residency.Treatment {
    switch self {
    case .keep: .keep
    case .drop: .drop
    case .hash: .hash
    case .mask: .mask
    }
  }
}
