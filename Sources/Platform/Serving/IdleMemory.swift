import Glibc
import System
import Telemetry

/// Returns memory to the system once a process has come to rest. While it works it keeps what it will need again
/// (``Memory/keepFreed()``), which after large answers can be hundreds of megabytes.
struct IdleMemory {
  /// What a process may keep at rest.
  private static let residentBytesMax: UInt64 = 96 << 20
  /// Below this share of one processor it is at rest.
  private static let restingShare = 0.05

  private var looked: (at: Double, processorSeconds: Double)?
  private var isReturned = false

  /// To be called every few seconds, on a thread that nobody waits for.
  mutating func look() {
    var time = timespec()
    clock_gettime(CLOCK_MONOTONIC, &time)
    let now = Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
    guard let used = ProcessMetrics.cpuSeconds() else { return }
    defer { looked = (now, used) }
    guard let looked, now > looked.at else { return }
    guard (used - looked.processorSeconds) / (now - looked.at) < Self.restingShare else {
      isReturned = false
      return
    }
    guard !isReturned, ProcessMetrics.residentBytes() ?? 0 > Self.residentBytesMax else { return }
    isReturned = true
    Memory.returnFreed()
  }
}
