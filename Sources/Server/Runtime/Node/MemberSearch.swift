import Environment
package import Logging
package import NIOCore
import NIOPosix
package import Settings

/// Reads a region's nodes from the settings file again while that region does not give its catalog. The process may have
/// missed the replacement of the nodes that it knows. Confined to its loop.
package final class MemberSearch {
  /// Reads the file. It may block.
  package typealias Read = @Sendable () throws -> [NodeAddress]

  let region: String
  private let read: Read
  private let loop: any EventLoop
  private let logger: Logger
  private var silentSince: Instant?
  /// Looks are counted, not time: a process that stood still has not asked meanwhile.
  private var silentLooks: Int = 0
  private var isReading: Bool = false
  /// Why the last read failed.
  private var failure: String?

  private static let looksPerRead: Int = 3
  private static let looksUntilWarning: Int = 10

  package init(region: String, loop: any EventLoop, logger: Logger, read: @escaping Read) {
    self.region = region
    self.loop = loop
    self.logger = logger
    self.read = read
  }

  /// To be called once a second. True if a search has just ended: the links should follow the members again.
  ///
  /// - Parameter dial: gets each node of the file later, on the loop, and says whether it is new.
  func look(silentSince since: Instant?, dial: @escaping (NodeAddress) -> Bool) -> Bool {
    guard since != nil, since == silentSince else {
      defer { (silentSince, silentLooks) = (since, 0) }
      return silentLooks >= Self.looksPerRead
    }
    silentLooks += 1
    if silentLooks % Self.looksPerRead == 0, !isReading { search(dial) }
    if silentLooks == Self.looksUntilWarning {
      logger.warning(
        "a region does not answer: it may be down or cut off; if its nodes were replaced, list the new ones in this process's settings file",
        metadata: ["region": "\(region)", "settings": "\(failure ?? "read again, and they name no node that answers")"])
    }
    return false
  }

  private func search(_ dial: @escaping (NodeAddress) -> Bool) {
    isReading = true
    NIOThreadPool.singleton.runIfActive(eventLoop: loop, read).assumeIsolated().whenComplete { [self] result in
      (isReading, failure) = (false, nil)
      do {
        for node in try result.get() where silentLooks >= Self.looksPerRead && dial(node) {
          logger.notice(
            "a node from the settings file is tried", metadata: ["region": "\(region)", "peer": "\(node.name)"])
        }
      } catch {
        failure = "\(error)"
      }
    }
  }
}
