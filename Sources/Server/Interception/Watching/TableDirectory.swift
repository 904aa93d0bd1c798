import Catalog
import Coordinator
import DataAPI
internal import HTTPServer
import Items
import NIOCore
import Settings
import Synchronization

/// Lists the tables of all access keys for the operator's page.
final class TableDirectory: Sendable {
  private static let ownersMax = 4_096
  private static let ownerBytesMax = 256

  private let host = Mutex<NIOLoopBound<CoordinatorHost>?>(nil)
  /// By the prefix of their tables. A prefix is a hash, so only a call can tell its owner.
  private let owners = Mutex<[String: String]>([:])
  private let defaultOwner: String?

  init(_ settings: CoordinatorSettings) {
    let region = settings.emulation.imitatesLocal ? settings.region : nil
    defaultOwner = settings.emulation.separatesAccessKeys ? Self.owner(EmulationSettings.defaultAccessKey, region) : nil
  }

  /// Call it on the host's loop.
  func attach(_ host: CoordinatorHost) {
    let bound = NIOLoopBound(host, eventLoop: host.eventLoop)
    self.host.withLock { $0 = bound }
  }

  func note(_ space: TableSpace, accessKey: String, region: String?) {
    guard !space.prefix.isEmpty else { return }
    owners.withLock { owners in
      guard owners[space.prefix] == nil else { return }
      if owners.count >= Self.ownersMax { owners.remove(at: owners.startIndex) }
      owners[space.prefix] = Self.owner(accessKey, region)
    }
  }

  var route: AdminServer.Route {
    AdminServer.Route(.post, "/tables") { [self] _, completion in
      guard let host = host.withLock({ $0 }) else { return completion(.text("It is starting.\n", status: 503)) }
      host.eventLoop.execute {
        host.value.submit(.refreshCatalog) { [self] outcome in
          if case .failed = outcome { return completion(.text("It cannot read the catalog.\n", status: 503)) }
          completion(.json(JSONValue.array(host.value.catalog.tables.map { entry($0.name) }).serialized))
        }
      }
    }
  }

  /// The stored names of this region's tables. Nil while the coordinator starts, or if it cannot refresh them.
  func names(refreshed: Bool) async -> [String]? {
    guard let host = host.withLock({ $0 }) else { return nil }
    return await withCheckedContinuation { continuation in
      host.eventLoop.execute {
        guard refreshed else { return continuation.resume(returning: host.value.catalog.tables.map(\.name)) }
        host.value.submit(.refreshCatalog) { outcome in
          if case .failed = outcome { return continuation.resume(returning: nil) }
          continuation.resume(returning: host.value.catalog.tables.map(\.name))
        }
      }
    }
  }

  /// The access key and region of a table; nil if they have not called since the start.
  func owner(of stored: String) -> String? {
    let prefix = String(stored.dropLast(TableSpace.shownName(stored).count))
    return prefix.isEmpty ? defaultOwner : owners.withLock { $0[prefix] }
  }

  private func entry(_ stored: String) -> JSONValue {
    .members(["stored": .text(stored), "name": .text(TableSpace.shownName(stored)), "owner": .text(owner(of: stored))])
  }

  private static func owner(_ accessKey: String, _ region: String?) -> String {
    let text = accessKey + (region.map { " in \($0)" } ?? "")
    return String(decoding: text.utf8.prefix(ownerBytesMax), as: UTF8.self)
  }
}
