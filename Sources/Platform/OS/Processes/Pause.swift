internal import Glibc

/// Blocks the thread. Tasks use ``TaskTimer``.
package enum Pause {
  package static func milliseconds(_ count: UInt32) { usleep(count * 1_000) }
}

/// An advisory lock that is held as an open file.
package enum FileLock {
  package static func release(_ descriptor: Int32) { close(descriptor) }
}
