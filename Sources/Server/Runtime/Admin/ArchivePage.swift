import Environment
internal import HTTPServer
import Items
import NIOCore
import Node

/// `POST /archive` asks for every write so far to be archived. The answer has a `state` (``ArchiveCompletion``). While that is
/// `waiting`, the caller posts the answer again: its `afterMs` is the time of the first request.
enum ArchivePage {
  static func route(_ loop: any EventLoop, _ host: NIOLoopBound<NodeHost>, clock: any Clock) -> AdminServer.Route {
    AdminServer.Route(.post, "/archive") { body, completion in
      loop.execute {
        var afterMs = (try? JSONValue(parsing: body))?["afterMs"]?.integer.map { UInt64(clamping: $0) }
        let state = host.value.node.completeArchive(afterMs: &afterMs, now: clock.now)
        completion(
          .json(Array(#"{"state":"\#(state.rawValue)","afterMs":\#(afterMs.map { "\($0)" } ?? "null")}"#.utf8)))
      }
    }
  }
}
