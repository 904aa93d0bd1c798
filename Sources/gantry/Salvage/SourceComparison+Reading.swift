internal import Lifecycle
internal import Node
internal import OS
internal import Restoring
internal import Runtime
internal import Settings
internal import Topology

extension SourceComparison {
  /// Nil if the region has nothing in its archive.
  init?(_ source: SalvageSource, includesReplicas: Bool) throws {
    let found = try source.compareWithArchive(includesReplicas: includesReplicas) { Terminal.note($0) }
    guard let found else { return nil }
    self.init(
      archive: Surplus(tables: found.newerInArchive, until: BackupTime(milliseconds: Int(found.archiveEndMs))),
      survivors: Surplus(tables: found.newerOnSurvivors, until: BackupTime(milliseconds: Int(found.survivorsEndMs))),
      uncompared: found.uncompared)
  }

  static func reader(of folder: DataFolder) -> Reader {
    { region in
      guard let settings = ClusterSalvage.regions(of: folder)[region] else { return nil }
      do {
        var comparison = try SourceComparison(SalvageSource(settings), includesReplicas: false)
        comparison?.dataFlag = folder.dataFlag
        return comparison
      } catch {
        Terminal.note("the nodes of \(region) cannot be compared with the archive: \(error)")
        return nil
      }
    }
  }
}
