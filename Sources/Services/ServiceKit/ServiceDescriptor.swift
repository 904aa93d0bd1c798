package import OS
package import Settings

/// Describes a kind of process that `gantry cluster up` runs beside the first region. A value is one process of a topology.
///
/// The process must serve ``HealthPages`` on its admin port. It starts before the tables exist, and waits for them.
package protocol ServiceDescriptor: Sendable {
  /// Its name in `cluster status`, and the default name of its process.
  static var role: String { get }
  /// One sentence for `--print-config`.
  static var summary: String { get }
  /// The words after `gantry` that start it. The supervisor adds `--config FILE`.
  static var command: [String] { get }
  static var duty: ServiceDuty { get }
  /// Its keys in a topology, besides `name`.
  static var keys: [SettingKey] { get }
  /// The names of the keys that ask for a port. The first port is the process's `address`.
  static var ports: [String] { get }
  /// The key of their list, if a topology may have several.
  static var listKey: String? { get }
  /// Whether a child process does its work, so that `cluster kill` and `pause` must reach the child too.
  static var runsServer: Bool { get }
  /// Whether it cannot run without PostgreSQL, so that `--no-sink` leaves it out.
  static var needsPostgres: Bool { get }
  /// How long `cluster up` waits for `/startedz`.
  static var readyTimeoutMs: Int { get }

  /// A line at the top of the report of `cluster up`.
  static func headline(_ process: RunningService) -> String?

  /// Throws if a program that it needs is missing. No process has started yet.
  static func checkInstallation() throws(CommandError)

  init(_ section: SettingsSection, in topology: TopologyFacts) throws(SettingsError)

  /// The tables that `cluster up` makes for it, unless the topology lists them.
  var tables: [ServiceTable] { get }

  /// What its user may do in a cluster with authentication. Without rights it gets no user.
  var rights: [TableRight] { get }

  /// The service without anything that writes outside the cluster's folder. Nil if a trial leaves it out.
  var inTrial: Self? { get }

  /// Its settings file, besides the keys of ``ProcessSettings``.
  func settings(at place: ServicePlace) -> [ServiceSetting]

  /// Further members of its entry in `cluster.json`.
  func details(at place: ServicePlace) -> [String: String]
}

extension ServiceDescriptor {
  package static var command: [String] { [role] }
  package static var keys: [SettingKey] { [] }
  package static var ports: [String] { [] }
  package static var listKey: String? { nil }
  package static var runsServer: Bool { false }
  package static var needsPostgres: Bool { false }
  package static var readyTimeoutMs: Int { 15_000 }
  package static func headline(_ process: RunningService) -> String? { nil }
  package static func checkInstallation() throws(CommandError) {}
  package var tables: [ServiceTable] { [] }
  package var rights: [TableRight] { [] }
  package var inTrial: Self? { self }
  package func details(at place: ServicePlace) -> [String: String] { [:] }

  /// Its key in a topology, and its member of a region in `cluster.json`.
  package static var key: String { listKey ?? role }
}

/// What a service does with the tables. Services stop in this order.
package enum ServiceDuty: Comparable, Sendable {
  /// It sends made-up work to another service, and never calls the API. A cluster is healthy without it.
  case demonstrates
  case writes
  case reads
  /// Other services call it.
  case stores
}

/// A right to a table, its indexes and its stream, to a bucket of documents, or to images. Writing includes reading.
package enum TableRight: Sendable {
  case read(String)
  case write(String)
  case readBucket(String)
  case writeBucket(String)
  /// Also to delete and restore its objects.
  case ownBucket(String)
  case listBackups
  /// To learn when the writes to this table are in the archive.
  case awaitArchive(String)
  /// To ask the cluster whether a request to the service with this signing name is allowed.
  case guardService(String)
  case readImages
  case writeImages
  /// For import jobs, which check their callers' own rights too.
  case importFromBuckets
  /// Into the folders that are named after jobs of this kind.
  case writeJobResults(String)
}

package struct ServiceTable: Sendable {
  /// Its `CreateTable` request.
  package let request: String
  package let needsRecovery: Bool

  package init(request: String, needsRecovery: Bool) { (self.request, self.needsRecovery) = (request, needsRecovery) }
}

package struct RunningService {
  package let address: String
  package let details: [String: String]
  package let usesTLS: Bool
  package let stopCommand: String

  package init(address: String, details: [String: String], usesTLS: Bool, stopCommand: String) {
    (self.address, self.details, self.usesTLS, self.stopCommand) = (address, details, usesTLS, stopCommand)
  }
}
