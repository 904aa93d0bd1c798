public import Environment
public import Settings

/// An object store whose objects may be too large to read at once, because others wrote them.
public protocol Bucket: ObjectStore {
  /// Up to `count` bytes from `offset` on; fewer only at the object's end.
  ///
  /// - Parameter tag: from the listing. An object that has changed since then counts as `notFound`.
  func get(_ name: String, tag: String?, from offset: UInt64, count: Int) throws(ObjectStoreError) -> [UInt8]
}

/// The archive of a region. Makes no call before the first use.
public func openArchive(_ settings: ArchiveSettings) -> any ObjectStore {
  openArchive(settings) { nil }
}

/// - Parameter laterKey: asked when an archive without a master key has a sealed object. The cluster may have been
///   encrypted since this process started.
public func openArchive(_ settings: ArchiveSettings, laterKey: @escaping @Sendable () -> MasterKeySource?)
  -> any ObjectStore
{
  SealedStore(openPlace(of: settings), master: settings.encryption, laterKey: laterKey)
}

/// A store of documents, whose ``TierMarks`` the directory keeps. A part of a cluster's archive needs none: the cluster
/// knows that archive by its identity.
package func openArchive(_ settings: ArchiveSettings, notedIn directory: String) -> any ObjectStore {
  guard case .folder = settings.place, settings.claimant == nil else { return openArchive(settings) }
  return SealedStore(openPlace(of: settings), master: settings.encryption, marksFolder: directory) { nil }
}

/// For a command that only reads. Its listings leave the files of dead writers alone, and no fence is asked.
package func openArchive(toRead settings: ArchiveSettings) -> any ObjectStore {
  SealedStore(openPlainPlace(of: settings), master: settings.encryption) { nil }
}

func openPlace(of settings: ArchiveSettings) -> any Bucket {
  guard let ownership = ArchiveOwnership(settings) else {
    let store = openPlainPlace(of: settings, tidies: true)
    return settings.origin.map { OverlayStore(store, over: openPlainPlace(of: $0)) } ?? store
  }
  let identity = ownership.identity
  return FencedStore(openPlainPlace(of: settings, tidies: true) { identity.allowsNewFolders }, ownership)
}

/// - Parameter tidies: whether a listing removes the files that dead writers have left.
/// - Parameter mayCreate: whether a put may make a missing folder.
func openPlainPlace(
  of settings: ArchiveSettings, tidies: Bool = false, mayCreate: @escaping @Sendable () -> Bool = { true }
) -> any Bucket {
  switch settings.place {
  case .folder(let path): FolderStore(path, tidies: tidies, mayCreate: mayCreate)
  case .s3(let service): S3Store(S3Client(service), bucket: settings.bucket ?? "", prefix: settings.prefix)
  }
}

/// The buckets that exports and imports may name.
public final class Buckets: Sendable {
  private enum Origin: Sendable {
    case folder(String)
    case s3(S3Client)
  }

  private let origin: Origin

  public init(_ place: StorePlace) {
    switch place {
    case .folder(let path): origin = .folder(path)
    case .s3(let service): origin = .s3(S3Client(service))
    }
  }

  /// - Parameter headers: for each request to S3, such as the expected owner.
  /// - Parameter putHeaders: for each put in S3, such as the kind of encryption.
  public func bucket(
    _ name: String, headers: [(name: String, value: String)] = [], putHeaders: [(name: String, value: String)] = []
  ) throws(ObjectStoreError) -> any Bucket {
    guard BucketName.isValid(name) else { throw ObjectStoreError(.refused, "a bucket's name takes \(BucketName.form)") }
    switch origin {
    case .folder(let path): return FolderStore(path, under: name)
    case .s3(let client):
      return S3Store(client, bucket: name, headers: headers, putHeaders: putHeaders, checksTags: true)
    }
  }

  /// A put makes a bucket's folder, and a missing one lists as empty. A reader must be told that it is missing, as by S3.
  public func requireFolder(_ name: String) throws(ObjectStoreError) {
    guard case .folder(let path) = origin else { return }
    do { _ = try OpenFolder(name, in: try OpenFolder(path), create: false) } catch {
      guard error.kind == .notFound else { throw error }
      throw ObjectStoreError(.refused, "there is no folder \(path)/\(name)", code: "NoSuchBucket")
    }
  }

  public var isFolder: Bool { if case .folder = origin { true } else { false } }
}
