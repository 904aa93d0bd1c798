internal import Admin
internal import Board
internal import Cache
internal import DocumentKit
internal import Glibc
internal import Lifecycle
internal import OS
internal import Records
internal import Topology

/// The stores beside the table in which an erasure works.
struct ErasedStores {
  let department: LocalDepartment
  let mirrors: [ErasedMirror]
  private let radiology: RadiologyRun?
  private let caches: [RedisAddress]

  var hasFiles: Bool { radiology != nil }

  /// - Parameter needsSink: false after a restore, which leaves the sink of a surviving mirror stopped.
  init(of department: LocalDepartment, waitSeconds: Int, needsSink: Bool = true) throws {
    self.department = department
    radiology = RadiologyRun(department.folder, department.cluster)
    mirrors = try ErasedMirror.all(of: department, waitSeconds: waitSeconds, needsSink: needsSink)
    caches = try department.processes("board").compactMap {
      let board = try BoardSettings(path: department.folder.settingsPath(of: $0.name))
      return board.redis.flatMap { RedisAddress($0, passwordFile: board.redisPasswordFile) }
    }
    // A paused follower would go on with what it has read. A stopped one reads the table again.
    for process in department.cluster.processes where process.role.isClient {
      if process.state(in: department.folder) == .paused || process.role.rawValue == "documents" {
        try department.requireRunning(process)
      }
    }
  }

  func request(_ step: ErasureRequest.Step, of patient: String, _ survey: ErasureSurvey) -> ErasureRequest {
    var request = ErasureRequest(step, of: patient, in: department.table.name)
    request.charts = survey.charts
    request.files = survey.files.map { ErasureRequest.File(bucket: $0.bucket, key: $0.key) }
    request.studies = Set(survey.studies.values)
    return request
  }

  /// Asks documents, images and FHIR.
  func ask(_ request: ErasureRequest) async throws -> ErasureOutcome {
    guard let radiology else { return ErasureOutcome() }
    // A file without a name leaves nothing behind after a crash.
    guard let file = tmpfile() else { throw CommandError.system("cannot make a temporary file", errno) }
    defer { fclose(file) }
    try Files.write(Array(JSONCoding.encode(request).utf8), to: fileno(file), "a temporary file")
    lseek(fileno(file), 0, SEEK_SET)
    do {
      return try await radiology.answer(to: "erase", input: .descriptor(fileno(file)))
    } catch {
      throw CommandError(
        "documents, images or FHIR have failed (\(error)); see: \(department.folder.command("status"))")
    }
  }

  /// Returns how many entries they had.
  @discardableResult func emptyCaches(isDryRun: Bool) async throws -> Int {
    var count = 0
    for cache in caches {
      do {
        count += try await BackgroundThread.run { try cache.countEntries(deleting: !isDryRun) }
      } catch {
        throw CommandError("Redis at \(cache.server) cannot be emptied: \(error)")
      }
    }
    return count
  }
}
