internal import DocumentKit

extension Documents {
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
