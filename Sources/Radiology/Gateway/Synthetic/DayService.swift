package import ServiceKit
package import Settings

package struct DayService: ServiceDescriptor {
  package static let role = "day"
  package static let summary = "Sends messages about made-up patients to the gateway."
  package static let command = ["hl7", "day"]
  package static let duty = ServiceDuty.demonstrates

  package static func headline(_ process: RunningService) -> String? {
    "Made-up patients come and go. To end that: \(process.stopCommand)"
  }

  private let sendsForms: Bool

  package init(_ section: SettingsSection, in topology: TopologyFacts) throws(SettingsError) {
    sendsForms = topology.file.has(FilingService.key)
    guard topology.file.has(GatewayService.key) else {
      throw topology.file.refusal(of: Self.key, "needs a 'gateway' to send its messages to")
    }
  }

  package func settings(at place: ServicePlace) -> [ServiceSetting] {
    [.init("gateway", place.peers[GatewayService.role]), .init("authorities", place.authorities)]
      + (sendsForms ? [.init("consentForms", true)] : [])
  }
}
