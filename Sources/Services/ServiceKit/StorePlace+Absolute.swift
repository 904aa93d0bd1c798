internal import OS
package import Settings

extension StorePlace {
  /// The same for a process in another working directory.
  package var absolute: StorePlace {
    switch self {
    case .folder(let path): .folder(Files.resolvedParents(path))
    case .s3(let service):
      .s3(
        S3Service(
          endpoint: service.endpoint, region: service.region, keyFile: service.keyFile.map(Files.resolvedParents)))
    }
  }
}
