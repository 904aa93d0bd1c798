import Shards
import Store

/// Counts some of a replica's rows on a thread. The view is that thread's while the job runs; afterwards the node's loop takes
/// the slice and closes the view.
final class CountJob {
  private let view: StoreView
  private let lower: [UInt8]?
  private let rowsMax: Int
  private(set) var slice: RowSlice?

  /// Rows of so many bytes end a slice early: snapshots and sums wait for the same thread.
  private static let bytesMax = 8 << 20

  /// - Parameter lower: nil: the first row.
  init(_ view: StoreView, from lower: [UInt8]?, rowsMax: Int) {
    self.view = view
    self.lower = lower
    self.rowsMax = rowsMax
  }

  func run() throws { slice = try RowSlice(of: view, from: lower, rowsMax: rowsMax, bytesMax: Self.bytesMax) }

  func close() { view.close() }
}
