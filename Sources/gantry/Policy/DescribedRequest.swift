/// The condition keys of a request that a user describes, completed as a coordinator would find them.
///
/// `IfExists` and `ForAllValues` hold for a missing key. So a key that is left out here can turn the decision.
final class DescribedRequest {
  static let leadingKeys: String = "dynamodb:leadingkeys"

  private static let reads: Set<String> = actions("GetItem BatchGetItem Query Scan PartiQLSelect")
  private static let singleWrites: Set<String> = actions(
    "PutItem UpdateItem DeleteItem ConditionCheckItem PartiQLInsert PartiQLUpdate PartiQLDelete")
  private static let keyed: Set<String> = singleWrites.union(actions("GetItem BatchGetItem BatchWriteItem Query"))

  private let action: String
  private let isOnIndex: Bool
  private var given: [String: [String]]
  private var hasIdleKey: Bool = false
  /// The keys that a policy has asked for, and that the user has not given.
  private var wanted: Set<String> = []

  /// - Parameter given: values by condition key, in lower case.
  init(action: String, resource: String, given: [String: [String]]) {
    self.action = action.lowercased()
    self.given = given
    isOnIndex = resource.contains("/index/")
    let keys: [String] = (given[Self.leadingKeys] ?? []) + (given["dynamodb:firstpartitionkeyvalues"] ?? [])
    let isSelect: Bool = self.action == "dynamodb:partiqlselect"
    hasIdleKey = !keys.isEmpty && !isSelect && !Self.keyed.contains(self.action)
    self.given[Self.leadingKeys] = hasIdleKey ? [] : keys
    if isSelect { self.given.merge(["dynamodb:fulltablescan": [String(keys.isEmpty)]]) { own, _ in own } }
  }

  /// - Parameter key: in lower case.
  func values(of key: String) -> [String] {
    if let values: [String] = given[key], !values.isEmpty { return values }
    wanted.insert(key)
    return defaults.filter { $0.key.lowercased() == key }.map { $0.value }
  }

  /// What the decisions so far rest on, beyond the user's words.
  var warnings: [String] {
    var found: [String] = hasIdleKey ? ["this action names no partition key, so the given one does not count."] : []
    for (key, value) in defaults where wanted.contains(key.lowercased()) {
      found.append("\(key) was taken to be \(value), the default of a request. --context gives another value.")
    }
    for key: String in unknowable where wanted.contains(key.lowercased()) {
      let option: String = key.lowercased() == Self.leadingKeys ? "--key VALUE" : "--context \(key)=VALUE"
      found.append("a real request has \(key), so its decision may differ. Give \(option).")
    }
    return found
  }

  /// What a request has if it leaves these parameters out.
  private var defaults: [(key: String, value: String)] {
    var found: [(key: String, value: String)] = []
    if Self.reads.contains(action) {
      found.append(("dynamodb:Select", isOnIndex ? "ALL_PROJECTED_ATTRIBUTES" : "ALL_ATTRIBUTES"))
    }
    if Self.singleWrites.contains(action) { found.append(("dynamodb:ReturnValues", "NONE")) }
    if Self.reads.contains(action) || Self.keyed.contains(action) {
      found.append(("dynamodb:ReturnConsumedCapacity", "NONE"))
    }
    return found
  }

  /// The keys that every such request has, with values that only the user knows.
  private var unknowable: [String] {
    var keys: [String] = ["aws:SourceIp"]
    if Self.keyed.contains(action) { keys += ["dynamodb:LeadingKeys", "dynamodb:Attributes"] }
    if action.hasPrefix("sts:") { keys.append("sts:RoleSessionName") }
    return keys
  }

  private static func actions(_ names: String) -> Set<String> {
    Set(names.lowercased().split(separator: " ").map { "dynamodb:\($0)" })
  }
}
