import Testing

@testable import Client

/// These only choose a proxy. Nothing connects.
@Suite struct HTTPSProxyTests {
  private func proxy(_ url: String, _ variables: [String: String]) throws -> String? {
    let environment = variables.merging(["HTTPS_PROXY": "http://proxy.test:3128/"]) { given, _ in given }
    return try HTTPSProxy(for: Endpoint(url)!) { environment[$0] }?.address.authority
  }

  @Test func exemptionsMatchWholeLabels() throws {
    for exempt in ["*", "db.ward.test", "other, .WARD.test", "*.test", "ward.test:443"] {
      #expect(try proxy("https://db.ward.test", ["NO_PROXY": exempt]) == nil)
    }
    for exempt in ["", "ard.test", "db.ward", "ward.test:444"] {
      #expect(try proxy("https://db.ward.test", ["NO_PROXY": exempt]) == "proxy.test:3128")
    }
  }

  @Test(arguments: ["http://db.test", "https://localhost", "https://127.0.0.1", "https://[::1]"])
  func someEndpointsAreAlwaysDirect(url: String) throws { #expect(try proxy(url, [:]) == nil) }

  @Test(arguments: ["socks5://proxy.test:1", "https://a:b@proxy.test", "http://"])
  func anotherKindOfProxyIsRefused(url: String) {
    #expect(throws: ProxyFailure.self) { try proxy("https://db.test", ["https_proxy": url]) }
  }
}
