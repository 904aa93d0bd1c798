import Catalog
import DataAPI
import Dates
import Environment
import Logging
import Messages
package import Node
package import Settings
import System

/// The data directories of a region on real disks, as the source of a salvage.
package struct SalvageSource {
  package let census: SurvivorCensus
  private let settings: [NodeSettings]

  /// Reads only the identity files.
  ///
  /// - Parameter settings: of at least one node.
  package init(_ settings: [NodeSettings]) throws {
    self.settings = settings
    census = try SurvivorCensus(settings.map { Self.directory($0) })
  }

  package var region: String { settings[0].region }
  package var hasOtherRegions: Bool { !settings[0].regions.isEmpty }
  /// Each of them gets a new directory.
  package var nodes: [String] { model.peers.map(\.name) }

  private var survivors: [NodeSettings] { settings.filter { census.survivors.map(\.name).contains($0.name) } }

  /// The settings that the new directories are made for.
  private var model: NodeSettings { survivors.first { $0.encryption != nil } ?? survivors.first ?? settings[0] }

  /// Blocks. No survivor may run.
  ///
  /// - Parameters:
  ///   - path: gives a node's new directory.
  ///   - cluster: the region's new id; nil: it keeps its id.
  package func salvage(
    into path: (String) -> String, cluster: String?, atMs: UInt64, separatesReplicas: Bool, progress: (String) -> Void
  ) throws -> RegionSalvage.Outcome {
    _ = OpenFiles.raiseLimit()
    progress("reading the data of \(survivors.map(\.name).joined(separator: ", "))")
    var salvage = try RegionSalvage(
      SurvivorCensus(survivors.map(Self.unlocked)), random: SeededRandom(seed: .random(in: .min ... .max)))
    let targets = try model.peers.map { peer in
      var target = model
      (target.name, target.node, target.data) = (peer.name, peer.node, path(peer.name))
      target.cluster = cluster ?? target.cluster
      target.founders = census.survivors[0].configuration.founders.map(\.rawValue)
      try RealDisk().createDirectory(target.data)
      return try Self.unlocked(target)
    }
    return try salvage.write(
      to: targets, atMs: atMs, separatesReplicas: separatesReplicas, streamLabel: { CalendarTime(ms: $0).label },
      progress: progress)
  }

  private static func directory(_ settings: NodeSettings) -> NodeDirectory {
    NodeDirectory(name: settings.name, NodeConfiguration(layoutOf: settings), on: RealDisk())
  }

  private static func unlocked(_ settings: NodeSettings) throws -> NodeDirectory {
    var directory = directory(settings)
    let silent = Logger(label: settings.name) { _ in SwiftLogNoOpLogHandler() }
    directory.configuration.cipher = try NodeEncryption.cipher(settings, silent)
    return directory
  }
}
