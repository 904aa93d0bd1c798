package import Items

/// Decides about one request, or records it.
package protocol AccessWarden: AnyObject {
  /// Called before anything is read or written, and again if the catalog changes while the request runs.
  func check(_ accesses: [RequestedAccess]) throws(APIError)
  /// The answer shows at least a part of these items. Each has its key.
  func noteReturned(_ items: [EncodedItem], of table: TableHandle)
}
