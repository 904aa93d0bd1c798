internal import DocumentKit

extension Documents {
  /// Deletes the bytes that these objects no longer use, from every tier, without waiting for downloads. The archive keeps
  /// its copies for the backups.
  package func collectGarbage(of isErased: (DocumentPlace) -> Bool) async throws {
    try await DocumentCatalogue.retrying {
      var isDone = true
      try await catalogue.visit(GarbageNote.shelf) { note in
        guard note.value.deletedMs == nil, note.value.upload == nil, isErased(note.value.owner) else { return }
        // If another collector has claimed the note, the next round sees whether it has finished.
        isDone = false
        try await collector.collect(note)
      }
      return isDone
    }
  }
}
