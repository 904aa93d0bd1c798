internal import ImageStore
internal import WebService

/// The operations of AWS HealthImaging, at the paths of botocore's model `medical-imaging`.
enum HealthImagingAPI {
  static let imageSetPath = "/datastore/{datastoreId}/imageSet/{imageSetId}"

  private static let unserved = [
    ("copyImageSet", "CopyImageSet", "Send the files to the other datastore."),
    ("updateImageSetMetadata", "UpdateImageSetMetadata", "Delete the set, and send it again."),
    ("listImageSetVersions", "ListImageSetVersions", "GetImageSet gives the only version."),
  ]

  static func routes(_ images: Images, _ access: ImageAccess, _ dictionary: DICOMDictionary) -> [WebRoute] {
    let refusals = unserved.map { path, name, advice in
      WebRoute("POST", "\(imageSetPath)/\(path)", name) { _ in
        throw WebError.invalid("Gantry does not serve \(name). \(advice)")
      }
    }
    return DatastoreCalls(index: images.index, access: access).routes
      + DatastoreTags(index: images.index, access: access).routes
      + ImageSetCalls(images: images, access: access, dictionary: dictionary).routes
      + ImportJobCalls(images: images, access: access).routes + refusals
  }
}
