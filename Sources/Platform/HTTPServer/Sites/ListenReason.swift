internal import Glibc
internal import NIOCore

/// Why a socket cannot listen, in the words of every command that has one.
package func listenReason(_ error: any Error) -> String {
  guard let code: CInt = (error as? IOError)?.errnoCode else { return "\(error)" }
  switch code {
  case EADDRINUSE: return "another process has that port"
  case EADDRNOTAVAIL: return "this machine has no such address"
  default: return String(cString: strerror(code))
  }
}
