internal import DocumentKit

extension ImageIndex {
  /// The image sets that were deleted in the last hour.
  package func recentlyDeleted() async throws -> [SeriesPlace] {
    try await catalogue.all(SeriesPlace.garbage).map(\.value)
  }
}

extension SeriesPlace {
  package func owns(_ key: String) -> Bool { key.hasPrefix(filePrefix) || key.hasPrefix(detailsPrefix) }
}
