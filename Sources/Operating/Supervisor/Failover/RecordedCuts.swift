internal import Glibc
internal import OS
internal import Synchronization
internal import Topology

/// The cuts of one process according to `cluster.json`. Each look checks the file, so a cut holds once it is recorded.
final class RecordedCuts: Sendable {
  private let name: String
  private let folder: DataFolder
  private let last = Mutex<(version: [Int], peers: [String])>(([], []))

  init(of name: String, in folder: DataFolder) {
    self.name = name
    self.folder = folder
  }

  /// A cut of either way counts, because TCP needs both.
  var peers: [String] {
    last.withLock { last in
      guard let file = Files.status(folder.descriptionPath) else { return [] }
      let version = [Int(truncatingIfNeeded: file.st_ino), file.st_size, file.st_mtim.tv_sec, file.st_mtim.tv_nsec]
      if version != last.version, let cluster = try? ClusterDescription.load(folder) {
        last = (version, cluster.faults.cuts(of: name).map(\.peer))
      }
      return last.peers
    }
  }
}
