internal import Lifecycle
internal import PostgreSQL
internal import Sink
internal import Supervisor
internal import Topology

/// Shows, at the end of `gantry cluster up`, what has arrived in PostgreSQL.
struct MirrorReport {
  let mirror: UpReport.Mirror
  let folder: DataFolder
  let isAlreadyUp: Bool
  /// False: it only waits for the mirror.
  let showsRows: Bool

  /// A new sink has to load its table first.
  private var waitMs: Int { isAlreadyUp ? 5_000 : 60_000 }

  /// Sample data may arrive as changes after the load. But while clients write, the changes never end.
  private static let changesWaitMs: Int = 5_000

  /// The cluster is up whatever comes of it: what hinders is told and no error.
  func show() async {
    do {
      let target = try PostgresTarget(mirror.url)
      let logs: String = folder.command("logs \(mirror.sink)")
      if try await !MirrorWait.run(target, table: mirror.table, timeoutMs: waitMs, isLoadEnough: true) {
        Terminal.note("the mirror has not caught up in \(waitMs / 1_000) s; see: \(logs)")
      } else if try await !MirrorWait.run(target, table: mirror.table, timeoutMs: Self.changesWaitMs), showsRows {
        Terminal.note("the mirror is still receiving changes, so the rows below may lack the newest")
      }
      guard showsRows else { return }
      let psql = try Psql(mirror.readURL ?? mirror.url, folder)
      if let url = mirror.readURL {
        if try await !MirrorWait.run(PostgresTarget(url), table: mirror.table, timeoutMs: Self.changesWaitMs) {
          Terminal.note("the replica may lack the newest rows")
        }
        let server = try psql.show("SELECT inet_server_port() AS port, pg_is_in_recovery() AS is_replica")
        Terminal.print("\nThe server that answers the queries below:\n\n\(server)")
      }
      for (title, query) in try await MirrorOverview.queries(target, table: mirror.table) {
        Terminal.print("\n\(title):\n\n\(try psql.show(query))")
      }
    } catch {
      Terminal.note("the mirror cannot be shown: \(error)")
    }
  }
}
