import Bytes
import Client
import Delegation
import Environment
internal import HTTPServer
import Items
import Settings

/// `POST /errors`, `GET /errors` and `POST /errors/heal` (docs/testing/errors-on-demand.md).
struct ErrorRoutes: Sendable {
  private static let healKeys: [SettingKey] = [
    SettingKey("id", .text("the id of a rule"), default: "all", "Only this rule."),
    SettingKey("accessKey", .text("an access key id"), default: "all", "Only the rules for this key."),
  ]

  let rules: SharedRules
  let stops: ReplicationStops
  let regions: [String]
  let tableCheck: RuleTableCheck

  var all: [AdminServer.Route] {
    [
      route(.post, "/errors") { try await add($0) }, route(.get, "/errors") { _ in await list() },
      route(.post, "/errors/heal") { try await heal($0) },
    ]
  }

  private func route(
    _ method: AdminServer.Route.Method, _ path: String, _ answer: @escaping @Sendable ([UInt8]) async throws -> String
  ) -> AdminServer.Route {
    AdminServer.Route(method, path) { body, completion in
      Task {
        do {
          completion(.json(Array((try await answer(body) + "\n").utf8)))
        } catch {
          let message: String = (error as? SettingsError)?.message ?? "the body must be a JSON object"
          completion(.text(message.printable + "\n", status: 400))
        }
      }
    }
  }

  private func add(_ body: [UInt8]) async throws -> String {
    let section: SettingsSection = try Self.section(body, keys: ErrorRule.keys)
    let rule: ErrorRule = try ErrorRule(section)
    if let fault: String = rule.operationFault { throw section.refusal(of: "operation", fault) }
    if let fault: String = rule.tableFault { throw section.refusal(of: "table", fault) }
    if let fault: String = rule.keyPrefixFault { throw section.refusal(of: "keyPrefix", fault) }
    if rule.attempts != nil, rule.isAboutService {
      throw section.refusal(of: "attempts", "applies only to calls of DynamoDB; use 'calls'")
    }
    if let region: String = rule.region, !regions.contains(region) {
      throw section.refusal(of: "region", "must be one of \(regions.joined(separator: ", "))")
    }
    let id: String = String(UInt32.random(in: 0x1000_0000 ... .max), radix: 16)
    guard let json: String = rules.withBook({ $0.add(rule, id: id, at: $1)?.json(at: $1) }) else {
      throw SettingsError(file: section.file, "\(InterceptionLimits.rulesMax) rules are active; heal some first")
    }
    await rules.exchange()
    if rule.state != nil { await stops.announceEverywhere() }
    if rule.isAboutService { try await TaskTimer.sleep(for: .milliseconds(AccessVerdict.generalMs)) }
    guard let warning: String = await tableCheck.warning(about: rule) else { return json }
    return "\(json.dropLast()), \"warning\": \(JSONValue.text(warning).compact)}"
  }

  private func list() async -> String {
    await rules.exchange()
    return rules.withBook { Self.json($0.entries, at: $1) }
  }

  private func heal(_ body: [UInt8]) async throws -> String {
    let section: SettingsSection = try Self.section(body.isEmpty ? Array("{}".utf8) : body, keys: Self.healKeys)
    // A variable that was never set must not remove the rules of other tests.
    if case .object(let members)? = try? JSONValue(parsing: body),
      let unset: JSONValue.Member = members.first(where: { $0.value == .null })
    {
      throw section.refusal(of: String(decoding: unset.name, as: UTF8.self), "is null; give a value, or leave it out")
    }
    let id: String? = section.has("id") ? try section.text("id") : nil
    let accessKey: String? = section.has("accessKey") ? try section.text("accessKey") : nil
    // The first exchange fetches the counts, the second spreads the removal.
    await rules.exchange()
    let json: String = rules.withBook { Self.json($0.heal(id: id, accessKey: accessKey), at: $1) }
    await rules.exchange()
    return json
  }

  /// Writes the JSON anew, because YAML does not know its escapes for surrogate pairs.
  private static func section(_ body: [UInt8], keys: [SettingKey]) throws -> SettingsSection {
    try SettingsSection.parse(JSONValue(parsing: body).compact, file: "body", keys: keys)
  }

  private static func json(_ entries: [RuleEntry], at now: Instant) -> String {
    "{\"rules\": [\(entries.map { $0.json(at: now) }.joined(separator: ", "))]}"
  }
}
