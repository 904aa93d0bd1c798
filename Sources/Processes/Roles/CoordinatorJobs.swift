import Jobs
import Settings

/// The kinds of jobs that a coordinator runs.
enum CoordinatorJobs {
  static func kinds(_ settings: CoordinatorSettings) -> [any JobKind] {
    []
  }
}
