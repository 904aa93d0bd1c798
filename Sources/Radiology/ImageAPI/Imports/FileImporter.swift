internal import DatastoreKit
internal import Delegation
internal import Environment
internal import ImageKit
internal import ImageStore
internal import ObjectStores
internal import WebService

/// Imports one file in the name of a job's caller, and tells the file's own faults from failures that pass.
struct FileImporter: Sendable {
  let images: Images
  let ingest: ImageIngest
  let gate: ServiceGate
  let access: ImageAccess

  /// Throws if the file is not to blame, or has changed since the listing.
  func outcome(of object: StoredObject, in job: DICOMImportJob) async throws -> ImportedFile {
    var isOwnFault = false
    do {
      return try await gate.perform("ImportDICOMFile", as: job.caller) { pass in
        do {
          try await pass.require(DelegatedAccess("GetObject", bucket: job.request.input.bucket, key: object.name))
          return try await store(object, job.request, pass)
        } catch let fault as WebError {
          isOwnFault = fault.status < 500
          throw fault
        }
      }
    } catch let fault as WebError where isOwnFault {
      return ImportedFile(key: object.name, exception: fault.code, cause: fault.message)
    }
  }

  private nonisolated(nonsending) func store(_ object: StoredObject, _ job: DICOMImportJob.Request, _ pass: ServicePass)
    async throws
    -> ImportedFile
  {
    do {
      let instance = try await ingest.read(load(object, from: job.input))
      try await pass.require(access.to("StartDICOMImportJob", datastore: job.datastore, patient: instance.attributes))
      let receipt = try await ingest.store(instance, in: job.datastore)
      return ImportedFile(
        key: object.name, imageSet: receipt.series.imageSet, version: receipt.version, instance: instance.uid,
        warning: instance.warning?.dicomStatus, cause: instance.warning?.cause)
    } catch let refusal as ImageRefusal where refusal.kind != .missing {
      throw refusal.kind == .conflict ? WebError.inConflict(refusal.description) : .invalid(refusal.description)
    }
  }

  private func load(_ object: StoredObject, from folder: JobFolder) async throws -> [UInt8] {
    let bytesMax = images.settings.instanceBytesMax
    guard object.sizeBytes <= bytesMax else { throw ImageRefusal.tooLarge(bytesMax: bytesMax) }
    do {
      return try await folder.bucket(beside: images.bucket).get(
        object.name, 0..<Int(object.sizeBytes), ifTag: object.tag, check: ETagCheck())
    } catch let failure as ObjectStoreError {
      throw failure.inputFault ?? failure
    }
  }
}
