internal import DocumentKit
internal import ImageStore

/// Makes the addresses of a datastore's studies, series and instances.
struct DICOMwebRoot {
  private let text: String

  /// - Parameter datastore: nil for the short addresses of the default one.
  init(origin: String, datastore: String?) { text = origin + (datastore.map { "/datastore/\($0)" } ?? "") }

  /// - Parameter uids: of a study, and perhaps of its series and instance.
  func url(_ uids: [String]) -> String {
    text + zip(["studies", "series", "instances"], uids).map { "/\($0)/\($1)" }.joined()
  }

  func bulkData(of instance: InstanceRow, in series: SeriesPlace) -> String {
    url([series.study.uid, series.name, instance.value.uid]) + "/bulkdata/"
  }
}
