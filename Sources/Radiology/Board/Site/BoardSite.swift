internal import CBoardPage
internal import EmbeddedFiles
internal import HTTPServer
internal import Items
internal import Logging
internal import OS

/// Answers browsers. `GET` gives only the page's files. Patients come by `POST` with a JSON body, which a page of another
/// origin cannot send, and which keeps ids out of URLs.
struct BoardSite: Sendable {
  private static let page = EmbeddedFolder(board_page_files)
  private static let cookie: String = "gantry-board="

  let model: BoardModel
  let queries: ChartQueries
  let search: BoardSearch?
  let timeZone: String?
  let documents: BoardDocuments?
  let previews: BoardPreviews?
  /// Nil: everybody may see everything.
  let logins: BoardLogins?
  let logger: Logger

  func answer(_ request: WebRequest) async -> HTTPAnswer {
    var answer: HTTPAnswer
    switch request.method {
    case "GET", "HEAD": answer = Self.file(request.path)
    case "POST": answer = await call(request)
    default: answer = Self.refusal(405, "This method is not allowed.")
    }
    answer.headers += WebServer.pageHeaders
    return answer
  }

  private static func file(_ path: String) -> HTTPAnswer {
    guard let file = Self.page.served(at: path == "/wall" ? "/" : path) else {
      return refusal(404, "There is nothing here.")
    }
    return HTTPAnswer(contentType: file.contentType, body: file.body)
  }

  private func call(_ request: WebRequest) async -> HTTPAnswer {
    guard request.header("content-type") == "application/json",
      let body: JSONValue = try? JSONValue(parsing: request.body)
    else { return Self.refusal(400, "The body must be application/json.") }
    if request.path == "/login", let logins { return await logIn(body, request, logins) }
    if request.path == "/logout" { return Self.session("", seconds: 0, request) }
    let login: BoardLogins.Login? = await login(of: request)
    guard logins == nil || login != nil else { return Self.refusal(403, "Please log in.") }
    let isForWall: Bool = login?.isForWall == true || body["wall"]?.bool == true
    switch request.path {
    case "/viewer":
      return Self.json(
        JSONValue(fields: [
          "name": login.map { JSONValue.text($0.name) }, "wall": .bool(isForWall),
          "search": search == nil || isForWall ? nil : .bool(true),
          "timeZone": timeZone.map { JSONValue.text($0) },
        ]).serialized)
    case "/changes": return Self.json(await model.changes(after: body["after"]?.integer ?? 0, forWall: isForWall))
    case "/timeline": return isForWall ? Self.refusal(403, "A wall display has no timelines.") : await timeline(body)
    case "/search" where isForWall, "/patient" where isForWall, "/document" where isForWall:
      return Self.refusal(403, "A wall display has no search and no documents.")
    case "/preview" where isForWall: return Self.refusal(403, "A wall display has no images.")
    case "/doubts" where isForWall, "/review" where isForWall:
      return Self.refusal(403, "A wall display has no list of doubts.")
    case "/preview": return await previews?.answer(body) ?? Self.lacking("--imaging")
    case "/doubts": return Self.json(await model.doubts.list.serialized)
    case "/review": return Self.read(try? await queries.review())
    case "/search": return await search?.search(body) ?? Self.lacking("--postgres")
    case "/patient": return await search?.patient(body) ?? Self.lacking("--postgres")
    case "/document": return await documents?.answer(body) ?? Self.lacking("--documents")
    default: return Self.refusal(404, "There is nothing here.")
    }
  }

  private func timeline(_ body: JSONValue) async -> HTTPAnswer {
    guard let id: String = body["id"]?.text else { return Self.refusal(400, "The patient's id is missing.") }
    guard id.utf8.count <= BoardLimits.keyBytesMax else { return Self.refusal(400, "The patient's id is too long.") }
    return Self.read(try? await queries.timeline(of: id, withVersions: body["versions"]?.bool == true))
  }

  private static func read(_ result: JSONValue?) -> HTTPAnswer {
    result.map { json($0.serialized) } ?? refusal(503, "The database does not answer.")
  }

  private func login(of request: WebRequest) async -> BoardLogins.Login? {
    let cookies: [Substring] = request.header("cookie")?.split { $0 == ";" || $0 == " " } ?? []
    guard let own: Substring = cookies.first(where: { $0.hasPrefix(Self.cookie) }) else { return nil }
    return await logins?.login(ofToken: own.dropFirst(Self.cookie.count))
  }

  private func logIn(_ body: JSONValue, _ request: WebRequest, _ logins: BoardLogins) async -> HTTPAnswer {
    switch await logins.attempt(name: body["name"]?.text ?? "", password: body["password"]?.text ?? "") {
    case .locked: return Self.refusal(403, "Too many wrong passwords. Try again in half a minute.")
    case .wrong:
      logger.notice("a login was refused")
      return Self.refusal(403, "The name or the password is wrong.")
    case .accepted(let login):
      logger.info("logged in", metadata: ["login": "\(login.name)"])
      let token: String = login.token(endingMs: EpochTime.nowMs + login.sessionSeconds * 1_000)
      return Self.session(token, seconds: login.sessionSeconds, request)
    }
  }

  /// The origin tells whether the browser uses TLS, also where a proxy ends it.
  private static func session(_ token: String, seconds: Int, _ request: WebRequest) -> HTTPAnswer {
    let secure: String = request.header("origin")?.hasPrefix("https:") == true ? "; Secure" : ""
    var answer: HTTPAnswer = json(Array("{}".utf8))
    answer.headers = [("set-cookie", "\(cookie)\(token); Max-Age=\(seconds); HttpOnly; SameSite=Strict\(secure)")]
    return answer
  }

  private static func json(_ body: [UInt8]) -> HTTPAnswer { HTTPAnswer(contentType: "application/json", body: body) }

  private static func lacking(_ option: String) -> HTTPAnswer { refusal(501, "This board runs without \(option) URL.") }

  private static func refusal(_ status: Int, _ text: String) -> HTTPAnswer { HTTPAnswer(status: status, text: text) }
}
