import Catalog
internal import HTTPServer
import Items
import Messages
import NIOCore
import Node
import Settings

/// A node's `/members`: `GET` tells who belongs to the cluster and which replica moves, as far as this node was told;
/// `GET /members/confirmed` tells the same as the metadata group's leader knows it now, or answers 503;
/// `POST` asks the metadata group for a change:
/// `{"change": "add", "node": 4, "name": "n4", "address": "host:port"}`, `{"change": "drain", "node": 2}`,
/// `{"change": "replace", "node": 2, "by": {"node": 4, "name": "n4", "address": "host:port"}}`.
/// A new node may have a `zone`. With `"forward": true` the node passes the change on to the leader, and `version` may be
/// older than the change. `POST /settings` gives the node's settings, from which a new node makes its own. Monitors cannot post.
/// The answer's `result` is `done` (with the `version` of the members that show it), `refused` with a `reason`, or `elsewhere`: another node leads the group, or none.
enum MembersPage {
  static func routes(_ loop: any EventLoop, _ host: NIOLoopBound<NodeHost>, _ settings: NodeSettings) -> [AdminServer
    .Route]
  {
    [
      AdminServer.Route(.post, "/settings") { _, completion in completion(.text(shown(settings), status: 200)) },
      AdminServer.Route(.get, "/members") { _, completion in
        loop.execute { completion(.json(page(newest(host.value.node)))) }
      },
      AdminServer.Route(.get, "/members/confirmed") { _, completion in
        loop.execute {
          host.value.submit(Operation.catalogRead(version: 0).relayedToMetadata, shard: .metadata) { answer in
            guard case .catalog(let bytes?) = answer, let catalog: Catalog = try? Catalog(bytes) else {
              return completion(.text("No leader of the metadata group answers.\n", status: 503))
            }
            completion(.json(page(catalog.members)))
          }
        }
      },
      AdminServer.Route(.post, "/members") { body, completion in
        guard let request = request(body) else {
          return completion(.text("The change cannot be read.\n", status: 400))
        }
        if let reason: String = request.newcomer.flatMap(flaw) {
          return completion(.json(result(.refused(.failed(reason)), version: 0)))
        }
        let forwards: Bool = (try? JSONValue(parsing: body))?["forward"]?.bool ?? false
        loop.execute {
          let host = host.value
          let change: Operation = .changeMembers(request.encode())
          host.submit(forwards ? change.relayedToMetadata : change, shard: .metadata) {
            completion(.json(result($0, version: newest(host.node)?.version ?? 0)))
          }
        }
      },
    ]
  }

  /// A command that prints a master key may hold a password. The usual key file takes its place.
  private static func shown(_ settings: NodeSettings) -> String {
    var shown: NodeSettings = settings
    let file: MasterKeySource = .file("/etc/gantry/keys/master.key")
    if case .command? = shown.encryption { shown.encryption = file }
    if case .command? = shown.archive?.encryption { shown.archive?.encryption = file }
    return shown.yaml()
  }

  private static func request(_ body: [UInt8]) -> MemberRequest? {
    guard let json = try? JSONValue(parsing: body), let node = json["node"]?.node else { return nil }
    switch json["change"]?.text {
    case "add": return member(json).map { .add($0) }
    case "drain": return .drain(node)
    case "replace": return json["by"].flatMap(member).map { .replace(node, by: $0) }
    default: return nil
    }
  }

  private static func member(_ json: JSONValue) -> Member? {
    guard let node = json["node"]?.node, let name = json["name"]?.text, let address = json["address"]?.text else {
      return nil
    }
    return Member(node: node, name: name, address: address, zone: json["zone"]?.text ?? "")
  }

  /// Why no node can run as this member. A larger number does not fit into a replica's id, and would end each leader.
  private static func flaw(of member: Member) -> String? {
    if !(1...65_535).contains(member.node.rawValue) { return "a node's number is from 1 to 65535" }
    if !ProcessName.isValid(member.name) { return "a name takes \(ProcessName.form)" }
    if HostPort(member.address) == nil { return "the address '\(member.address)' is not host:port" }
    if !member.zone.isEmpty, !ZoneName.isValid(member.zone) { return "a zone takes \(ZoneName.form)" }
    return nil
  }

  /// As far as the node knows: one that holds the catalog may know more than it was told.
  private static func newest(_ node: Node) -> ClusterMembers? {
    [node.members, node.catalog?.members].compactMap { $0 }.max { $0.version < $1.version }
  }

  private static func result(_ answer: Answer, version: UInt64) -> [UInt8] {
    var json = JSONWriter(capacity: 256)
    json.beginObject()
    json.key("result")
    switch answer {
    case .done: json.string("done")
    case .catalogOutcome(let bytes) where (try? CatalogOutcome(bytes)) == .done: json.string("done")
    case .refused(.failed(let reason)):
      json.string("refused")
      json.key("reason")
      json.string(reason)
    default: json.string("elsewhere")
    }
    json.key("version")
    json.integer(Int(clamping: version))
    json.endObject()
    return json.bytes
  }

  // MARK: The page

  private static func page(_ members: ClusterMembers?) -> [UInt8] {
    var json = JSONWriter(capacity: 1_024)
    json.beginObject()
    json.key("version")
    json.integer(Int(clamping: members?.version ?? 0))
    json.key("members")
    json.beginArray()
    for member in members?.members ?? [] {
      json.beginObject()
      json.key("node")
      json.integer(Int(member.node.rawValue))
      json.key("name")
      json.string(member.name)
      json.key("address")
      json.string(member.address)
      json.key("leaving")
      json.bool(member.isLeaving)
      json.key("zone")
      if member.zone.isEmpty { json.null() } else { json.string(member.zone) }
      json.key("replicas")
      json.integer(members?.places.count { $0.nodes.contains(member.node) } ?? 0)
      json.endObject()
    }
    json.endArray()
    json.key("nodeMax")
    json.integer(Int(members?.nodeMax.rawValue ?? 0))
    json.key("criticalZones")
    json.beginArray()
    for zone: String in members?.criticalZones ?? [] { json.string(zone) }
    json.endArray()
    write(members?.plan, into: &json)
    write(members?.move, into: &json)
    json.key("movesLeft")
    json.integer(members?.movesLeft ?? 0)
    json.endObject()
    return json.bytes
  }

  private static func write(_ plan: ClusterMembers.Plan?, into json: inout JSONWriter) {
    json.key("plan")
    guard let plan else { return json.null() }
    json.beginObject()
    json.key("kind")
    switch plan.kind {
    case .add: json.string("add")
    case .drain: json.string("drain")
    case .replace: json.string("replace")
    case .spread: json.string("spread")
    }
    json.key("node")
    json.integer(Int(plan.node.rawValue))
    json.key("moved")
    json.integer(Int(clamping: plan.moved))
    json.endObject()
  }

  private static func write(_ move: ClusterMembers.Move?, into json: inout JSONWriter) {
    json.key("move")
    guard let move else { return json.null() }
    json.beginObject()
    for (name, value) in [
      ("shard", move.shard.rawValue), ("from", move.from.rawValue), ("to", move.to.rawValue),
    ] as [(StaticString, UInt32)] {
      json.key(name)
      json.integer(Int(value))
    }
    json.endObject()
  }
}

extension MemberRequest {
  fileprivate var newcomer: Member? {
    switch self {
    case .add(let member), .replace(_, by: let member): member
    case .drain: nil
    }
  }
}

extension JSONValue {
  fileprivate var node: NodeID? { integer.flatMap { UInt32(exactly: $0) }.map { NodeID($0) } }
}
