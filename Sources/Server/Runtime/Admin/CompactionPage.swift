import Catalog
import Environment
internal import HTTPServer
import Items
import Messages
import NIOCore
import Node
import Raft

/// A node's `/compact`. `POST {"id": "…", "commits": [{"group": 1, "index": 17}]}` begins a compaction that covers these log
/// entries. `GET` tells its progress, the node's own commits, and where deleted data stays.
enum CompactionPage {
  static func routes(_ loop: any EventLoop, _ host: NIOLoopBound<NodeHost>, clock: any Clock) -> [AdminServer.Route] {
    let show = AdminServer.Route(.get, "/compact") { _, completion in
      loop.execute { completion(.json(page(host.value.node))) }
    }
    let begin = AdminServer.Route(.post, "/compact") { body, completion in
      guard let json = try? JSONValue(parsing: body), let id = json["id"]?.text,
        let indexes = json["commits"]?.elements.flatMap(highest)
      else { return completion(.text("The request is malformed.\n", status: 400)) }
      loop.execute {
        host.value.node.compact(id: id, through: indexes, now: clock.now)
        completion(.json(page(host.value.node)))
      }
    }
    return [show, begin]
  }

  private static func highest(_ commits: [JSONValue]) -> [GroupID: LogIndex]? {
    var indexes: [GroupID: LogIndex] = [:]
    for commit in commits {
      guard let group = commit["group"]?.integer.flatMap({ UInt32(exactly: $0) }),
        let index = commit["index"]?.integer.flatMap({ LogIndex(exactly: $0) })
      else { return nil }
      indexes[GroupID(group)] = max(indexes[GroupID(group)] ?? 0, index)
    }
    return indexes
  }

  private static func page(_ node: Node) -> [UInt8] {
    let commits = node.commits.map {
      JSONValue.members(["group": .integer($0.group.rawValue), "index": .clamped($0.index)])
    }
    let places = node.deletedDataPlaces.sorted { $0.key < $1.key }.map { place, tables in
      JSONValue.members(["place": .text(place), "tables": .array(tables.sorted().map { .integer($0) })])
    }
    let known = node.catalog.map { $0.tables + $0.droppedTables + $0.backups.map(\.table) } ?? []
    let tables = known.map { JSONValue.members(["id": .integer($0.id.rawValue), "name": .text($0.name)]) }
    return JSONValue(fields: [
      "progress": node.compactionProgress.map(json), "commits": .array(commits), "places": .array(places),
      "tables": .array(tables),
    ]).serialized
  }

  private static func json(_ progress: CompactionProgress) -> JSONValue {
    JSONValue(fields: [
      "id": .text(progress.id), "phase": .text(progress.phase.rawValue), "reason": .text(progress.reason),
      "replicas": .integer(progress.replicas), "replicasDone": .integer(progress.replicasDone),
      "bytesBefore": .clamped(progress.bytesBefore), "bytesAfter": .clamped(progress.bytesAfter),
    ])
  }
}
