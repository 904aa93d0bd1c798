internal import Losses
internal import Sink

/// What the sink's commands put before the gate.
enum MirrorLosses {
  static func rebind(_ table: String, _ contents: MirrorContents, wouldEmpty: Bool) -> [Loss] {
    if wouldEmpty {
      let advice = "restore or fill the table first, or add --allow-empty"
      return [Loss(.overwrite, "\(mirror(table, contents)) with an empty table", .lastCopy(advice: advice))]
    }
    let what = "\(mirror(table, contents)) with the next sink's table; items that differ move to gantry_former_items"
    return contents.items == 0 ? [] : [Loss(.overwrite, what, .named)]
  }

  static func reload(_ table: String, _ contents: MirrorContents, overwritesEdits: Bool) -> [Loss] {
    let edits = overwritesEdits ? ", and every edit by SQL in a mapped column" : ", except for edits by SQL"
    var losses = contents.items == 0 ? [] : [Loss(.overwrite, mirror(table, contents) + edits, .named)]
    for strangers in contents.strangers {
      let early = Loss.Reason.lastCopy(advice: "a load is due and may find their items; let the sink finish it first")
      let what = "\(counted(strangers.rows, "row")) of \(strangers.table) without an item"
      losses.append(Loss(.delete, what, strangers.awaitLoad ? early : .named))
      losses += strangers.dependents.map {
        Loss(
          $0.areDeleted ? .delete : .overwrite,
          "\(counted($0.rows, "row")) of \($0.table), through its foreign key to \(strangers.table)",
          .lastCopy(advice: "delete or change these rows yourself first"))
      }
    }
    return losses
  }

  private static func mirror(_ table: String, _ contents: MirrorContents) -> String {
    "the mirror of \(table) (\(counted(contents.items, "item")), \(counted(contents.rows, "mapped row")))"
  }

  private static func counted(_ count: Int, _ noun: String) -> String { "\(count) \(noun)\(count == 1 ? "" : "s")" }
}
