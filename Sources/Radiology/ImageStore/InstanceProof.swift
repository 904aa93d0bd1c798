internal import DocumentKit
internal import Environment
internal import ImageKit
internal import OS
internal import ObjectStores

/// Tells whether a sender may delete its copy of an instance. It reads the whole file, and compares its checksum.
package struct InstanceProof: Sendable {
  /// The raw values are those of Failure Reason (PS3.3, C.14.1.1).
  package enum Failure: Int, Sendable {
    case unusable = 0x0110
    case missing = 0x0112
    case otherClass = 0x0119
  }

  /// A sender has another instance with the UID of the stored one, whose file has this digest.
  private struct Clash: Codable {
    let digest: String
  }

  private let images: Images
  private let datastore: String

  package init(_ images: Images, datastore: String) {
    self.images = images
    self.datastore = datastore
  }

  /// For an instance that was refused. A request names only its UID, so the stored one would be confirmed in its place.
  package func noteRefusal(of uid: String, from sender: String) async throws {
    guard let (instance, _) = try await stored(uid) else { return }
    let catalogue = images.index.catalogue
    let shelf = clashes(of: sender)
    let clash = shelf.row(InstanceRecord.name(of: uid), Clash(digest: instance.value.digest))
    try await DocumentCatalogue.retrying {
      try await catalogue.commit([clash.replacing(catalogue.get(clash.name, in: shelf))])
    }
  }

  /// Nil if it is durable, whole and retrievable. Throws if the storage does not answer.
  package func failure(of uid: String, classUID: String, for sender: String) async throws -> Failure? {
    guard let (instance, place) = try await stored(uid), instance.value.isLost != true,
      let series = try await images.index.series(at: place)?.value, series.isShown
    else { return .missing }
    let clash = try await images.index.catalogue.get(InstanceRecord.name(of: uid), in: clashes(of: sender))
    if clash?.value.digest == instance.value.digest { return .unusable }
    do {
      let attributes = try await images.details(of: instance, in: series.place).attributes()
      guard attributes.text(.sopClassUID) == classUID else { return .otherClass }
      guard ReceivedInstance.warning(about: attributes, frameCount: instance.value.frameCount) == nil else {
        return .unusable
      }
      _ = try await images.storedFile(of: instance, in: series.place, restores: false)
      return try await awaitsBackup(instance, in: series.place) ? .unusable : nil
    } catch let error as ObjectStoreError where error.kind != .unavailable {
      return .unusable
    } catch let error where error is ImageRefusal || error is CommandError {
      return .unusable
    }
  }

  private func awaitsBackup(_ instance: InstanceRow, in place: SeriesPlace) async throws -> Bool {
    if try await images.bucket.awaitsBackup(of: place.fileKey(instance.value)) { return true }
    let hasDetailsFile = instance.attachment.isEmpty
    return hasDetailsFile ? try await images.bucket.awaitsBackup(of: place.detailsKey(instance.value)) : false
  }

  private func stored(_ uid: String) async throws -> (InstanceRow, SeriesPlace)? {
    let claims = InstanceClaims(index: images.index, datastore: datastore)
    guard let place = try await claims.place(of: InstanceRecord.name(of: uid)) else { return nil }
    return try await images.index.instance(uid, of: place).map { ($0, place) }
  }

  private func clashes(of sender: String) -> Shelf<Clash> { Shelf("clashes/\(datastore)/\(sender)") }
}
