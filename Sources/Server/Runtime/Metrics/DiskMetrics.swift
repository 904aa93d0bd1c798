import System
import Telemetry

/// How full the disk of a process's data is, asked when somebody exports.
enum DiskMetrics {
  static func register(_ path: String, in registry: inout MetricRegistry) {
    registry.sampledGauge("gantry_disk_size_bytes", help: "Size of the file system that holds the data.") {
      DiskSpace(of: path).map { Double($0.sizeBytes) } ?? 0
    }
    registry.sampledGauge("gantry_disk_free_bytes", help: "Free space of the file system that holds the data.") {
      DiskSpace(of: path).map { Double($0.freeBytes) } ?? 0
    }
  }
}
