internal import OS

/// The bytes in each tier, and what Amazon S3 would charge for keeping them. This is the JSON of `gantry documents usage`.
package struct DocumentUsage: Encodable {
  package struct Tier: Encodable {
    package let storageClass: StorageClass
    package var objects = 0
    /// With the parts of unfinished uploads.
    package var bytes = 0
    package var monthlyUSD = 0.0
  }

  package private(set) var tiers = StorageClass.allCases.map { Tier(storageClass: $0) }
  package private(set) var monthlyUSD = 0.0
  package private(set) var unfinishedUploads = 0
  package private(set) var objectsTooSmallToMove = 0
  package private(set) var objectsWithoutBackup = 0

  /// - Parameter progress: gets the number of objects so far, now and then.
  package init(_ catalogue: DocumentCatalogue, bucket wanted: String?, progress: (Int) -> Void) async throws {
    let buckets = try await catalogue.all(.buckets).filter { wanted == nil || $0.name == wanted }
    if let wanted, buckets.isEmpty { throw CommandError("there is no bucket '\(wanted)'; list them with: aws s3 ls") }
    var count = 0
    for bucket in buckets {
      try await catalogue.visit(.objects(bucket.name)) { row in
        add(row.value.content, objects: 1, usd: row.value.monthlyUSD)
        if bucket.value.lifecycle?.isTooSmall(row.name, row.value) == true { objectsTooSmallToMove += 1 }
        if !row.value.content.hasBackup { objectsWithoutBackup += 1 }
        count += 1
        if count % 50_000 == 0 { progress(count) }
      }
      try await catalogue.visit(.uploads(bucket.name)) { upload in
        unfinishedUploads += 1
        let billed = upload.value.tier.needsRestore ? .standard : upload.value.tier
        try await catalogue.visit(.parts(upload.name)) {
          add($0.value.content, objects: 0, usd: billed.monthlyUSD(bytes: $0.value.content.size))
        }
      }
    }
  }

  private mutating func add(_ content: DocumentContent, objects: Int, usd: Double) {
    monthlyUSD += usd
    for place in tiers.indices where tiers[place].storageClass == content.tier {
      tiers[place].objects += objects
      tiers[place].bytes += content.size
      tiers[place].monthlyUSD += usd
    }
  }
}

extension StorageClass {
  /// Amazon's list prices in us-east-1.
  fileprivate func monthlyUSD(bytes: Int) -> Double {
    let perGiB =
      switch self {
      case .standard, .intelligent: 0.023
      case .infrequent: 0.0125
      case .oneZone: 0.01
      case .instantArchive: 0.004
      case .archive: 0.0036
      case .deepArchive: 0.00099
      }
    return perGiB * Double(bytes) / Double(1 << 30)
  }
}

extension ObjectRecord {
  private static let monitoringUSD = 0.0025 / 1_000

  fileprivate var monthlyUSD: Double {
    let (tier, size, small) = (content.tier, content.size, StorageClass.smallObjectBytes)
    switch tier {
    case .standard: return tier.monthlyUSD(bytes: size)
    case .intelligent: return tier.monthlyUSD(bytes: size) + (size < small ? 0 : Self.monitoringUSD)
    case .infrequent, .oneZone, .instantArchive: return tier.monthlyUSD(bytes: max(size, small))
    case .archive, .deepArchive:
      // Amazon also bills its index of an archived object, and a restored copy.
      let warmBytes = 8 << 10 + (isReadable ? size : 0)
      return tier.monthlyUSD(bytes: size + 32 << 10) + StorageClass.standard.monthlyUSD(bytes: warmBytes)
    }
  }
}
