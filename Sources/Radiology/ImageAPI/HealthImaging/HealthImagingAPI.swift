internal import ImageStore
internal import WebService

/// The operations of AWS HealthImaging, at the paths of botocore's model `medical-imaging`.
enum HealthImagingAPI {
  static let imageSetPath = "/datastore/{datastoreId}/imageSet/{imageSetId}"

  static func routes(_ images: Images, _ ingest: ImageIngest, _ access: ImageAccess, _ dictionary: DICOMDictionary)
    -> [WebRoute]
  {
    DatastoreCalls(images: images, access: access).routes
      + DatastoreTags(index: images.index, access: access).routes
      + ImageSetCalls(images: images, access: access, dictionary: dictionary).routes
      + VersionCalls(images: images, ingest: ingest, access: access, dictionary: dictionary).routes
      + ImportJobCalls(images: images, access: access).routes
  }
}
