import Catalog
package import Coordinator
package import DataAPI

package enum JobUpdate: Sendable {
  /// The record as it is now; nil if there is none.
  case done(JobRecord?)
  case failed(CallFailure)
}

extension CallTarget {
  /// Changes the record of a job, unless another change came first: then `change` is asked again.
  ///
  /// - Parameters:
  ///   - change: gets the newest known record, and may set it to nil to remove it.
  ///   - renews: stores the record even if it is the same, as a sign of life.
  package func updateJob(
    named name: String, renews: Bool = false, tries: Int = 1, change: @escaping (inout JobRecord?) -> Void,
    done: @escaping (JobUpdate) -> Void
  ) {
    let version: UInt64 = catalog.localRecords.version
    let old: JobRecord? = JobRecord(named: name, in: catalog)
    var new: JobRecord? = old
    change(&new)
    guard new != old || renews && new != nil else { return done(.done(old)) }
    let record: CatalogRecord = CatalogRecord(name: name, version: version + 1, bytes: new?.encode() ?? [])
    submit(.putRecords(RecordChange(.local, [record], expectedVersion: version))) { [self, new] outcome in
      switch outcome {
      case .catalog(.done): done(.done(new))
      case .failed(let failure): done(.failed(failure))
      case _ where catalog.localRecords.version == version:
        done(.failed(.failed("The catalog has no room for the record of a job.")))
      case _ where tries >= JobLimits.recordTriesMax: done(.failed(.overloaded))
      default: updateJob(named: name, renews: renews, tries: tries + 1, change: change, done: done)
      }
    }
  }
}
