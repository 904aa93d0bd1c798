internal import ImageStore
internal import WebService

/// The operations of AWS HealthImaging, at the paths of botocore's model `medical-imaging`.
enum HealthImagingAPI {
  static let imageSetPath = "/datastore/{datastoreId}/imageSet/{imageSetId}"

  private static let unserved = [
    ("POST", "\(imageSetPath)/copyImageSet", "CopyImageSet", "Send the files to the other datastore."),
    ("POST", "\(imageSetPath)/updateImageSetMetadata", "UpdateImageSetMetadata", "Delete the set, and send it again."),
    ("POST", "\(imageSetPath)/listImageSetVersions", "ListImageSetVersions", "GetImageSet gives the only version."),
    ("GET", "/tags/{arn*}", "ListTagsForResource", "Images have no tags."),
    ("POST", "/tags/{arn*}", "TagResource", "Images have no tags."),
    ("DELETE", "/tags/{arn*}", "UntagResource", "Images have no tags."),
  ]

  static func routes(_ images: Images, _ access: ImageAccess, _ dictionary: DICOMDictionary) -> [WebRoute] {
    let refusals = unserved.map { method, path, name, advice in
      WebRoute(method, path, name) { _ in throw WebError.invalid("Gantry does not serve \(name). \(advice)") }
    }
    return DatastoreCalls(index: images.index, access: access).routes
      + ImageSetCalls(images: images, access: access, dictionary: dictionary).routes
      + ImportJobCalls(images: images, access: access).routes + refusals
  }
}
