internal import Bytes
internal import Items
internal import Policies

/// What `gantry policy explain` prints.
struct PolicyExplanation {
  let decision: PolicyDecision
  private let reason: String
  private let statements: [(statement: PolicyStatement, obstacle: String?)]
  var warnings: [String]

  init(_ request: PolicyRequest, by caller: PolicyPrincipal, _ policies: [PolicyDocument], _ attached: PolicyDocument?)
  {
    decision = caller.decide(request, resourcePolicy: attached)
    reason =
      decision.isAllowed ? "\(caller.arn) may perform \(request.action) on \(request.resource)" : decision.refusal
    statements = caller.explain(request, resourcePolicy: attached)
    warnings = PolicyWarnings.of(policies) + PolicyWarnings.of(attached.map { [$0] } ?? [])
  }

  var text: String {
    let verdict: String = decision.isAllowed ? "Allowed" : "Denied"
    var lines: [String] = ["\(verdict) by \(decision.statement?.description ?? "default").", reason, ""]
    lines += statements.map {
      "  \($0.statement.allows ? "Allow" : "Deny ") \($0.statement): \($0.obstacle ?? "applies")"
    }
    lines += warnings.map { "warning: \($0)" }
    return lines.map(\.printable).joined(separator: "\n")
  }

  var json: [UInt8] {
    let decider = decision.statement.map { Self.json($0, obstacle: nil) }
    let json = JSONValue.members([
      "decision": .text(decision.name), "reason": .text(reason), "decidedBy": decider ?? .null,
      "statements": .array(statements.map(Self.json)), "warnings": .array(warnings.map { .text($0) }),
    ])
    return json.serialized + [0x0A]
  }

  private static func json(_ statement: PolicyStatement, obstacle: String?) -> JSONValue {
    .members([
      "policy": .text(statement.policy), "number": .integer(statement.number), "sid": .text(statement.sid),
      "effect": .text(statement.allows ? "Allow" : "Deny"), "obstacle": .text(obstacle),
    ])
  }
}
