internal import DocumentKit

extension Documents {
  /// A deletion refuses a tier whose folder is gone, as it is on a new machine. This refills it from the archive.
  package func refillLostFolders() async throws {
    guard try await !folders.missingFolders().isEmpty else { return }
    var repair = DocumentRepair(self)
    _ = try await repair.run { _ in }
  }

  /// Deletes the bytes that these objects no longer use, from every tier, without waiting for downloads. The archive keeps
  /// its copies for the backups.
  ///
  /// - Parameter sparingWrites: leaves the notes that are due later than a deletion's. They belong to writes under way.
  package func collectGarbage(sparingWrites: Bool = false, of isErased: (DocumentPlace) -> Bool) async throws {
    let end = sparingWrites ? GarbageNote.time(inMs: settings.keepDeletedMs + 1) : nil
    try await DocumentCatalogue.retrying {
      var isDone = true
      try await catalogue.visit(GarbageNote.shelf, before: end) { note in
        guard note.value.deletedMs == nil, note.value.upload == nil, isErased(note.value.owner) else { return }
        // If another collector has claimed the note, the next round sees whether it has finished.
        isDone = false
        try await collector.collect(note)
      }
      return isDone
    }
  }
}
