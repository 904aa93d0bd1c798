import Foundation
import NIOHTTP1
import Testing

@testable import Client

@Suite struct CredentialSourceTests {
  private let folder = FileManager.default.temporaryDirectory.appendingPathComponent("aws-\(UUID().uuidString)")

  init() throws { try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true) }

  private func file(_ name: String, _ text: String) throws -> String {
    let url = folder.appendingPathComponent(name)
    try text.write(to: url, atomically: true, encoding: .utf8)
    return url.path
  }

  private func source(_ environment: [String: String]) throws -> CredentialSource {
    try CredentialSource { environment[$0] }
  }

  @Test("Variables go before files; a profile is that of AWS_PROFILE, from either file") func order() async throws {
    let credentials = try file(
      "credentials",
      """
      # A comment
      [default]
      aws_access_key_id=A
      aws_secret_access_key = B
      [ci]
      region = eu-west-1
      """)
    let config = try file(
      "config",
      """
      [profile ci]
      s3 =
        aws_access_key_id = no
      AWS_ACCESS_KEY_ID = C
      aws_secret_access_key = D
      aws_session_token = E
      """)
    var environment = ["AWS_SHARED_CREDENTIALS_FILE": credentials, "AWS_CONFIG_FILE": config]
    let http = HTTPClient()
    #expect(try await source(environment).credentials(http) == AWSCredentials(accessKey: "A", secretKey: "B"))
    environment["AWS_PROFILE"] = "ci"
    #expect(
      try await source(environment).credentials(http)
        == AWSCredentials(accessKey: "C", secretKey: "D", sessionToken: "E"))
    (environment["AWS_ACCESS_KEY_ID"], environment["AWS_SECRET_ACCESS_KEY"]) = ("F", "G")
    #expect(try await source(environment).credentials(http) == AWSCredentials(accessKey: "F", secretKey: "G"))
    await http.shutDown()
    #expect(throws: CredentialsError.self) {
      try source(["AWS_SHARED_CREDENTIALS_FILE": credentials, "AWS_PROFILE": "other"])
    }
    #expect(try source([:]).fixed == nil)
    try FileManager.default.removeItem(at: folder)
  }

  @Test("What an address hands out is used until shortly before it expires, and longer where the address fails")
  func address() async throws {
    let server = try StubServer()
    server.answer(
      .ok, #"{"AccessKeyId":"A","SecretAccessKey":"B","Token":"C","Expiration":"2030-01-01T00:00:00Z"}"#)
    let source = try source(["AWS_CONTAINER_CREDENTIALS_FULL_URI": "\(server.endpoint)/v1?a=b"])
    let expiry = try #require(SigningTime(iso8601: "2030-01-01T00:00:00Z")).secondsSince1970
    let http = HTTPClient()
    let first = AWSCredentials(accessKey: "A", secretKey: "B", sessionToken: "C")
    for _ in 0..<3 { #expect(try await source.credentials(http, now: expiry - 3_600) == first) }
    #expect(server.requests == 1)
    server.answer(.internalServerError)
    #expect(try await source.credentials(http, now: expiry - 10) == first)
    #expect(server.requests == 2)
    await #expect(throws: CredentialsError.self) { try await source.credentials(http, now: expiry + 1) }
    server.answer(
      .ok, #"{"AccessKeyId":"D","SecretAccessKey":"E","Token":"F","Expiration":"2031-01-01T00:00:00.000Z"}"#)
    #expect(try await source.credentials(http, now: expiry + 1)?.accessKey == "D")
    await http.shutDown()
    await server.stop()
    try FileManager.default.removeItem(at: folder)
  }

  @Test("A machine's role is asked for at the address that a variable gives, and nowhere else") func machine()
    async throws
  {
    let server = try StubServer()
    server.answer("T", at: "/latest/api/token")
    server.answer("reader", at: "/latest/meta-data/iam/security-credentials/")
    server.answer(
      #"{"AccessKeyId":"A","SecretAccessKey":"B","Token":"C","Expiration":"2030-01-01T00:00:00Z"}"#,
      at: "/latest/meta-data/iam/security-credentials/reader")
    let source = try source(["AWS_EC2_METADATA_SERVICE_ENDPOINT": "\(server.endpoint)"])
    let http = HTTPClient()
    #expect(
      try await source.credentials(http, now: 0) == AWSCredentials(accessKey: "A", secretKey: "B", sessionToken: "C"))
    await http.shutDown()
    #expect(server.requests == 3)
    await server.stop()
    try FileManager.default.removeItem(at: folder)
  }

  @Test(
    "Credentials cross no network in clear: such an address is refused when it is read",
    arguments: ["http://keys.example.test/x", "/x"])
  func clearText(address: String) {
    #expect(throws: CredentialsError.self) { try CredentialsAnswer.place(in: "VARIABLE", address) }
  }

  @Test("The path that ECS gives goes before a whole URL, and cannot name another host") func relativeAddress() throws {
    // Only the address is worked out. Nothing is fetched.
    func address(_ path: String) throws -> String? {
      let variables = [
        "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI": path, "AWS_CONTAINER_CREDENTIALS_FULL_URI": "http://127.0.0.1:1/",
      ]
      return try ContainerCredentials { variables[$0] }.map { "\($0.endpoint)\($0.path)" }
    }
    #expect(try address("/v2/credentials/a") == "http://169.254.170.2:80/v2/credentials/a")
    #expect(throws: CredentialsError.self) { try address("3/v2") }
    try FileManager.default.removeItem(at: folder)
  }

  @Test("Two profiles at once, and half a key, are refused") func doubtfulProfiles() throws {
    let keys = "aws_access_key_id = A\naws_secret_access_key = B\n"
    var environment = [
      "AWS_SHARED_CREDENTIALS_FILE": try file(
        "credentials", "[a]\n\(keys)[b]\n\(keys)[default]\naws_access_key_id = C"),
      "AWS_CONFIG_FILE": try file("config", "[default]\n\(keys)"),
    ]
    #expect(throws: CredentialsError.self) { try source(environment) }
    (environment["AWS_PROFILE"], environment["AWS_DEFAULT_PROFILE"]) = ("a", "a")
    _ = try source(environment)
    environment["AWS_DEFAULT_PROFILE"] = "b"
    #expect(throws: CredentialsError.self) { try source(environment) }
    try FileManager.default.removeItem(at: folder)
  }

  @Test("Times with and without a fraction are read") func times() {
    #expect(SigningTime(iso8601: "2015-08-30T12:36:00Z")?.description == "20150830T123600Z")
    #expect(SigningTime(iso8601: "2015-08-30T12:36:00.123Z")?.description == "20150830T123600Z")
    for text in ["2015-08-30", "2015-13-30T12:36:00Z", "2015-08-30T12:36:00", ""] {
      #expect(SigningTime(iso8601: text) == nil)
    }
  }
}
