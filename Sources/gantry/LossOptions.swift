internal import ArgumentParser
internal import Items
internal import Losses
internal import OS

/// The gate of every command that deletes, overwrites or forgets something.
struct LossOptions: ParsableArguments {
  @Flag(help: "Only say what would be deleted or overwritten. Change nothing.")
  var dryRun = false

  /// Says what will be lost, and returns if the command may go on. A command calls it before its first change.
  ///
  /// - Throws: a failure if a loss is refused. Else `ExitCode.success` in a dry run.
  func approve(_ losses: [Loss], asJSON: Bool) throws {
    if dryRun { Terminal.print(asJSON ? Self.json(losses) : Self.text(losses)) }
    if let refusal = losses.refusal { throw CommandError(refusal) }
    if dryRun { throw ExitCode.success }
    for loss in losses where loss.reason != .own { Terminal.note("about to \(loss.text)") }
  }

  private static func text(_ losses: [Loss]) -> String {
    let lines = losses.map { ($0.advice == nil ? "would " : "would refuse to ") + $0.text }
    return lines.isEmpty ? "nothing would be lost" : lines.joined(separator: "\n")
  }

  private static func json(_ losses: [Loss]) -> String {
    let listed = losses.map { loss in
      JSONValue(fields: [
        "action": .text(loss.action.rawValue), "what": .text(loss.what),
        "copy": loss.copy.map { JSONValue.text($0) }, "refused": .bool(loss.advice != nil),
        "advice": loss.advice.map { JSONValue.text($0) },
      ])
    }
    return JSONValue(fields: ["dryRun": .bool(true), "losses": .array(listed)]).compact
  }
}
