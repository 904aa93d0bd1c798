internal import CPostgreSQL
internal import Glibc

/// One connection, used by one thread, with calls that wait. Parameters never enter a statement's text.
///
/// Behind a pooler such as PgBouncer each transaction may run on another server process, and what was set for the session
/// is not there. So every transaction then brings its settings with it, and nothing may rely on a session: advisory locks
/// are those of transactions.
package final class Connection {
  let functions: gantry_libpq
  let handle: OpaquePointer
  let keywords: [(name: String, value: String)]
  /// Called before a statement is sent. Tests break the connection here.
  var beforeSend: ((_ sql: String) -> Void)?
  /// Whether a pooler stands between: it gives another process number than the server's own.
  package private(set) var isPooled = false
  /// How long the server may stay silent in any call. Then the connection counts as lost.
  package var answerTimeoutMs: Int?
  /// After each silence of this length, the server must show that it is not frozen.
  var probeIntervalMs = 5_000

  /// - Parameter keywords: libpq's connection parameters.
  package init(keywords: [(name: String, value: String)]) throws(PostgresError) {
    let functions = try LibPQ.functions.get()
    self.functions = functions
    self.keywords = keywords
    handle = try Self.open(keywords, functions)
    guard functions.status(handle) == CONNECTION_OK else { throw lost().withAdvice }
    guard functions.setnonblocking(handle, 1) == 0 else { throw lost() }
    _ = functions.setNoticeProcessor(handle, gantry_libpq_ignore, nil)
    isPooled = try !query(SessionSettings.session(ofProcess: processID)).flag(0, 0)
  }

  private static func open(
    _ keywords: [(name: String, value: String)], _ functions: gantry_libpq
  ) throws(PostgresError) -> OpaquePointer {
    let opened = withKeywords(keywords + [("fallback_application_name", "gantry")]) {
      functions.connectdbParams($0, $1, 0)
    }
    guard let opened else { throw PostgresError(kind: .connection, message: "out of memory") }
    return opened
  }

  /// As if a pooler stood between.
  func assumePooler() { isPooled = true }

  deinit { functions.finish(handle) }

  var processID: Int { Int(functions.backendPID(handle)) }

  // MARK: Statements

  @discardableResult package func query(
    _ sql: String, _ parameters: [Parameter] = []
  ) throws(PostgresError) -> ResultRows {
    if isPooled, functions.transactionStatus(handle) == PQTRANS_IDLE {
      return try pipeline([Statement(sql, parameters)])[0]
    }
    try send(Statement(sql, parameters))
    return try answer()
  }

  /// Several statements in one text, without parameters and rows: for schemas.
  package func script(_ sql: String) throws(PostgresError) {
    beforeSend?(sql)
    guard functions.sendQuery(handle, sql) == 1 else { throw lost() }
    try answer()
  }

  /// Sends every statement before it waits for the first answer. After an error the rest was not carried out.
  package func pipeline(_ statements: [Statement]) throws(PostgresError) -> [ResultRows] {
    guard isPooled, functions.transactionStatus(handle) == PQTRANS_IDLE else { return try sendTogether(statements) }
    if let first = statements.first, first.sql.hasPrefix(Statement.begin.sql) {
      let settings = SessionSettings.transaction(first)
      var answers = try sendTogether([first] + settings + statements.dropFirst())
      answers.removeSubrange(1...settings.count)
      return answers
    }
    // Without BEGIN a pipeline is one transaction all the same.
    do {
      return Array(try pipeline([.begin] + statements + [.commit])[1...statements.count])
    } catch {
      rollBack()
      throw error
    }
  }

  private func sendTogether(_ statements: [Statement]) throws(PostgresError) -> [ResultRows] {
    guard functions.enterPipelineMode(handle) == 1 else { throw lost() }
    for statement in statements { try send(statement) }
    guard functions.pipelineSync(handle) == 1 else { throw lost() }
    var answers: [ResultRows] = []
    answers.reserveCapacity(statements.count)
    var failure: PostgresError?
    for _ in statements {
      guard let result = try nextResult(after: failure) else { throw lost() }
      let rows = ResultRows(functions, result)
      if functions.resultStatus(result) != PGRES_PIPELINE_ABORTED {
        failure = failure ?? self.failure(of: result)
        answers.append(rows)
      }
      if functions.getResult(handle) != nil { fatalError("libpq gave two results for one statement.") }
      if functions.status(handle) != CONNECTION_OK { throw failure ?? lost() }
    }
    guard let sync = try nextResult(after: failure) else { throw failure ?? lost() }
    functions.clear(sync)
    guard functions.exitPipelineMode(handle) == 1 else { throw failure ?? lost() }
    if let failure { throw failure }
    return answers
  }

  /// Runs `body` between BEGIN and COMMIT; rolls back where it throws.
  package func transaction<Result>(_ body: () throws -> Result) throws -> Result {
    try query("BEGIN")
    do {
      let result = try body()
      try query("COMMIT")
      return result
    } catch {
      rollBack()
      throw error
    }
  }

  /// Ends the transaction under way, if the connection still can.
  package func rollBack() {
    if functions.transactionStatus(handle) != PQTRANS_IDLE { _ = try? query("ROLLBACK") }
  }

  /// `COPY … FROM STDIN` of ready-made bytes. Returns how many rows were taken.
  @discardableResult package func copy(_ sql: String, _ data: [UInt8]) throws(PostgresError) -> Int {
    try send(Statement(sql))
    try answer()
    let pieceBytes = 256 << 10
    for start in stride(from: 0, to: data.count, by: pieceBytes) {
      let status = data[start...].prefix(pieceBytes).withUnsafeBytes { piece in
        functions.putCopyData(handle, piece.baseAddress?.assumingMemoryBound(to: CChar.self), Int32(piece.count))
      }
      guard status == 1 else { throw lost() }
      try flush()
    }
    guard functions.putCopyEnd(handle, nil) == 1 else { throw lost() }
    return try answer().affected
  }

  private func send(_ statement: Statement) throws(PostgresError) {
    beforeSend?(statement.sql)
    let parameters = statement.parameters
    let types = parameters.map { $0.oid }
    let formats: [Int32] = parameters.map { $0.isBinary ? 1 : 0 }
    let contents = parameters.map { $0.encoded }
    let lengths = contents.map { Int32($0?.count ?? 0) }
    let isSent = Self.withPointers(contents) { values in
      functions.sendQueryParams(handle, statement.sql, Int32(parameters.count), types, values, lengths, formats, 0)
    }
    guard isSent == 1 else { throw lost() }
  }

  /// Takes all results, or those up to the start of a copy, and returns the first. Outside a transaction the commit
  /// follows it, and its failure comes as another result.
  @discardableResult private func answer() throws(PostgresError) -> ResultRows {
    var first: ResultRows?
    var failure: PostgresError?
    while let result = try nextResult(after: failure) {
      let status = functions.resultStatus(result)
      failure = failure ?? self.failure(of: result)
      if first == nil { first = ResultRows(functions, result) } else { functions.clear(result) }
      if status == PGRES_COPY_IN || status == PGRES_COPY_OUT { break }
    }
    guard failure == nil, let first else { throw failure ?? lost() }
    return first
  }

  /// The payloads that came with earlier answers.
  package func takeNotifications() -> [String] {
    var payloads: [String] = []
    while let notification = functions.notifies(handle) {
      payloads.append(String(cString: notification.pointee.extra))
      functions.freemem(notification)
    }
    return payloads
  }

  // MARK: Failures

  private func failure(of result: OpaquePointer) -> PostgresError? {
    switch functions.resultStatus(result) {
    case PGRES_COMMAND_OK, PGRES_TUPLES_OK, PGRES_COPY_IN, PGRES_PIPELINE_SYNC, PGRES_EMPTY_QUERY: return nil
    default: break
    }
    func field(_ code: Character) -> String {
      functions.resultErrorField(result, Int32(code.asciiValue!)).map { String(cString: $0) } ?? ""
    }
    let state = field("C")
    guard !state.isEmpty else {
      return PostgresError(
        kind: .connection, message: Self.line(String(cString: functions.resultErrorMessage(result)!)))
    }
    return PostgresError(
      kind: .server, sqlState: state, message: field("M"), table: field("t"), column: field("c"),
      constraint: field("n"), isRaised: field("R") == "exec_stmt_raise", isInFunction: field("W").contains("PL/"))
  }

  func lost() -> PostgresError {
    PostgresError(kind: .connection, message: Self.line(String(cString: functions.errorMessage(handle)!)))
  }

  /// libpq ends its messages with a line break and puts several into one.
  package static func line(_ text: String) -> String {
    text.split(separator: "\n").map { $0.drop { $0 == " " || $0 == "\t" } }.joined(separator: "; ")
  }

  // MARK: Memory for C

  static func withKeywords<Result>(
    _ keywords: [(name: String, value: String)],
    _ body: (_ names: UnsafePointer<UnsafePointer<CChar>?>, _ values: UnsafePointer<UnsafePointer<CChar>?>) -> Result
  ) -> Result {
    withCStrings(keywords.map(\.name)) { names in withCStrings(keywords.map(\.value)) { body(names, $0) } }
  }

  private static func withCStrings<Result>(
    _ texts: [String], _ body: (UnsafePointer<UnsafePointer<CChar>?>) -> Result
  ) -> Result {
    withPointers(texts.map { Array($0.utf8) + [0] }) { pointers in body(pointers) }
  }

  /// An array of pointers to `contents` that ends with a null pointer; nil is one too.
  private static func withPointers<Result>(
    _ contents: [[UInt8]?], _ body: (UnsafePointer<UnsafePointer<CChar>?>) -> Result
  ) -> Result {
    // An empty array's base address may be null, which would mean NULL.
    let copies: [UnsafeMutablePointer<UInt8>?] = contents.map { bytes in
      guard let bytes else { return nil }
      let copy = UnsafeMutablePointer<UInt8>.allocate(capacity: max(bytes.count, 1))
      copy.initialize(to: 0)
      bytes.withUnsafeBufferPointer { source in
        if let start = source.baseAddress { copy.initialize(from: start, count: bytes.count) }
      }
      return copy
    }
    defer { for copy in copies { copy?.deallocate() } }
    let pointers =
      copies.map { $0.map { UnsafePointer(UnsafeRawPointer($0).assumingMemoryBound(to: CChar.self)) } } + [nil]
    return pointers.withUnsafeBufferPointer { body($0.baseAddress!) }
  }
}
