import Catalog
import Items

/// A masked copy that a residency rule made, after the rule has ceased to withhold one of its attributes. Other regions
/// would take it for the whole item, and lose their real values.
enum FormerCopy {
  static func isOne(_ item: EncodedItem, under plan: ResidencyPlan?) -> Bool {
    guard case .stringSet(let withheld)? = try? item.value(named: Residency.marker) else { return false }
    guard let plan, plan.holdsCopies else { return true }
    // `*` stands for attributes that no rule names, and the rules treat it like one of them.
    return withheld.contains { !plan.residency.protects($0, in: plan.key) }
  }

  static let refusal: String =
    "This item is a copy with withheld attributes (\(String(decoding: Residency.marker, as: UTF8.self))). A write would "
    + "replace the real values in other regions. If you read it in a restricted region, leave that attribute out. If this "
    + "region's rule was removed or loosened, write the item in a region that holds it whole, or remove this replica and "
    + "add it again."
}
