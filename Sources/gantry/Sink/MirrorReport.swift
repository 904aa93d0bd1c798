internal import Sink
internal import Supervisor

/// Shows, at the end of `gantry cluster up`, what has arrived in PostgreSQL.
struct MirrorReport {
  let mirror: UpReport.Mirror
  let folder: DataFolder
  let isAlreadyUp: Bool

  /// A new sink has to load its table first.
  private var waitMs: Int { isAlreadyUp ? 5_000 : 60_000 }

  /// The cluster is up whatever comes of it: what hinders is told and no error.
  func show() async {
    do {
      let target = try PostgresTarget(mirror.url)
      if try await !MirrorWait.run(target, table: mirror.table, timeoutMs: waitMs) {
        let logs = folder.command("logs \(mirror.sink)")
        Terminal.note("the mirror has not caught up in \(waitMs / 1_000) s; see: \(logs)")
      }
      let psql = try Psql(mirror.url, folder)
      for (title, query) in try await MirrorOverview.queries(target, table: mirror.table) {
        Terminal.print("\n\(title):\n\n\(try psql.show(query))")
      }
    } catch {
      Terminal.note("the mirror cannot be shown: \(error)")
    }
  }
}
