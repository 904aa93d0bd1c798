internal import Sink
internal import Topology

extension Topology {
  /// Refuses, before any process is started, files that the topology names and that would stop the start later: the
  /// sink's mapping, programs, rows that are still to be loaded, and files in the place of folders.
  func checkFiles(for folder: DataFolder) throws {
    if let mapping = sink?.mapping { _ = try Mapping.load(mapping) }
    try checkServicePrograms()
    try checkRows(for: folder)
    try checkStoreFolders(in: folder)
  }
}
