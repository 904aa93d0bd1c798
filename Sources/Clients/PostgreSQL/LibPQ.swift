internal import CPostgreSQL

/// libpq, loaded once, when the first connection is made.
///
/// An incremental debug build misses a change of `shim.h`, and then crashes. Touch all files that import it.
enum LibPQ {
  /// Fails with what to install where the library is not there.
  static let functions: Result<gantry_libpq, PostgresError> = {
    var table = gantry_libpq()
    guard let missing = gantry_libpq_load(&table) else { return .success(table) }
    return .failure(
      PostgresError(
        kind: .noLibrary, message: "libpq cannot be loaded (\(String(cString: missing))); install the libpq5"))
  }()
}
