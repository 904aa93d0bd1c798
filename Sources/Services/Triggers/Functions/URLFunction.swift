internal import Client
internal import Items

/// A function behind Lambda's Invoke call.
struct URLFunction: TriggerFunction {
  private let endpoint: Endpoint
  private let path: String
  private let timeoutMs: Int
  private let http: HTTPClient

  /// - Parameter url: without a path, Invoke's path for the function `name` is added.
  init(_ url: String, name: String, timeoutMs: Int, http: HTTPClient) throws {
    let parts: [Substring] = url.split(separator: "/", maxSplits: 3, omittingEmptySubsequences: false)
    guard parts.count >= 3, url.utf8.allSatisfy({ (0x21...0x7E).contains($0) }),
      let endpoint: Endpoint = Endpoint(parts.prefix(3).joined(separator: "/"))
    else { throw TriggerError("--url takes http://HOST:PORT or https://HOST, with or without a path") }
    path = parts.count == 4 && !parts[3].isEmpty ? "/\(parts[3])" : "/2015-03-31/functions/\(name)/invocations"
    self.endpoint = endpoint
    self.timeoutMs = timeoutMs
    self.http = http
  }

  func call(_ event: [UInt8], id: String) async -> FunctionOutcome {
    let request: HTTPRequest = HTTPRequest(
      "POST", path, headers: [("Content-Type", "application/json"), ("X-Amz-Invocation-Type", "RequestResponse")],
      body: event)
    do throws(TransportFailure) {
      return outcome(of: try await http.send(request, to: endpoint, timeoutMs: timeoutMs))
    } catch {
      return error.code == .connect ? .unreachable(error.description) : .failed(reason: error.description)
    }
  }

  private func outcome(of response: HTTPResponse) -> FunctionOutcome {
    if response.header("X-Amz-Function-Error") != nil {
      return .failed(reason: "the function reported an error", detail: response.body)
    }
    if let reason = Self.emulatedFailure(in: response) { return .failed(reason: reason, detail: response.body) }
    if response.status == 413 { return .failed(reason: "the event is too large for \(endpoint)") }
    return response.status / 100 == 2
      ? .answered(response.body) : .unreachable("\(endpoint) answered with HTTP \(response.status)")
  }

  /// AWS's runtime interface emulator sends none of Lambda's headers. It answers an exception or a time-out with 200, and
  /// the exit of the runtime with 502. Only the body tells what happened.
  private static func emulatedFailure(in response: HTTPResponse) -> String? {
    guard [200, 502].contains(response.status), response.header("X-Amz-Executed-Version") == nil else { return nil }
    if response.body.starts(with: "Task timed out after ".utf8) { return "the function timed out" }
    let answer = try? JSONValue(parsing: response.body)
    let isError = answer?["errorType"]?.text?.isEmpty == false || answer?["errorMessage"]?.text?.isEmpty == false
    return isError ? "the function reported an error" : nil
  }
}
