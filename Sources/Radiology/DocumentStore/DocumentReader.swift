package import DocumentKit

/// Reads a range of an object, one chunk at a time.
package struct DocumentReader: Sendable {
  private let documents: Documents
  private let place: DocumentPlace
  private var content: DocumentContent
  private var blob = 0
  /// From the start of that blob.
  private var offset: Int
  package private(set) var bytesLeft: Int

  package init(_ range: Range<Int>, of content: DocumentContent, at place: DocumentPlace, in documents: Documents) {
    (self.documents, self.place, self.content) = (documents, place, content)
    (offset, bytesLeft) = (range.lowerBound, range.count)
  }

  /// Nil at the end of the range.
  package mutating func next() async throws -> ArraySlice<UInt8>? {
    guard bytesLeft > 0 else { return nil }
    while offset >= content.blobs[blob].size {
      offset -= content.blobs[blob].size
      blob += 1
    }
    let chunk = BlobChunk(blob: content.blobs[blob], number: offset / BlobChunk.bytesMax)
    let bytes = try await read(chunk).dropFirst(offset % BlobChunk.bytesMax).prefix(bytesLeft)
    offset += bytes.count
    bytesLeft -= bytes.count
    return bytes
  }

  /// Follows an object that moves meanwhile.
  private mutating func read(_ chunk: BlobChunk) async throws -> ArraySlice<UInt8> {
    do { return try await documents.tiers.get(chunk, of: content) } catch {
      guard let now = try await documents.object(at: place)?.content, now.blobs == content.blobs else {
        throw DocumentCatalogue.Contention()
      }
      guard now.move != content.move else { throw error }
      content = now
      return try await read(chunk)
    }
  }
}
