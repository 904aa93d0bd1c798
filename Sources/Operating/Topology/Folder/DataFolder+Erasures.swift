package import Settings

extension DataFolder {
  /// The cluster's own copy of the list of erasures.
  package var erasuresPath: String { "\(path)/erasures.d" }

  /// The archive of the first region, which has the patients' table.
  package var firstArchive: ArchiveSettings? {
    let region = (try? ClusterState.load(self)).flatMap { ClusterShape($0.shape) }?.regions.first?.name
    guard let node = lastSettings.first(where: { $0.settings.region == region }), let named = node.settings.archive
    else { return nil }
    return moved(named, from: node.folder).claimed(by: claimant(of: node.settings.region))
  }
}
