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
    var writer: JSONWriter = JSONWriter()
    writer.beginObject()
    Self.write("decision", decision.name, to: &writer)
    Self.write("reason", reason, to: &writer)
    writer.key("decidedBy")
    if let statement = decision.statement { Self.write(statement, obstacle: nil, to: &writer) } else { writer.null() }
    writer.key("statements")
    writer.beginArray()
    for (statement, obstacle) in statements { Self.write(statement, obstacle: obstacle, to: &writer) }
    writer.endArray()
    Self.write(warnings, to: &writer)
    writer.endObject()
    return writer.bytes + [0x0A]
  }

  static func write(_ warnings: [String], to writer: inout JSONWriter) {
    writer.key("warnings")
    writer.value(.array(warnings.map { .text($0) }))
  }

  private static func write(_ statement: PolicyStatement, obstacle: String?, to writer: inout JSONWriter) {
    writer.beginObject()
    write("policy", statement.policy, to: &writer)
    writer.key("number")
    writer.integer(statement.number)
    write("sid", statement.sid, to: &writer)
    write("effect", statement.allows ? "Allow" : "Deny", to: &writer)
    write("obstacle", obstacle, to: &writer)
    writer.endObject()
  }

  private static func write(_ name: StaticString, _ text: String?, to writer: inout JSONWriter) {
    writer.key(name)
    if let text { writer.string(text) } else { writer.null() }
  }
}
