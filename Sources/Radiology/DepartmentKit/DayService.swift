internal import ImageKit
package import ServiceKit
package import Settings
internal import TimeZones

package struct DayService: ServiceDescriptor {
  package static let role = "day"
  package static let summary = "Sends messages about made-up patients to the gateway, and their studies to imaging."
  package static let command = ["hl7", "day"]
  package static let duty = ServiceDuty.demonstrates

  package static func headline(_ process: RunningService) -> String? {
    "Made-up patients come and go. To end that: \(process.stopCommand)"
  }

  private let sendsForms: Bool
  private let sendsStudies: Bool
  private let timeZone: String?

  package init(_ section: SettingsSection, in topology: TopologyFacts) throws(SettingsError) {
    timeZone = try topology.file.given(SiteZone.key.name)
    sendsForms = topology.file.has(FilingService.key)
    sendsStudies = topology.file.has(ImagingService.key)
    guard topology.file.has(GatewayService.key) else {
      throw topology.file.refusal(of: Self.key, "needs a 'gateway' to send its messages to")
    }
  }

  package var rights: [TableRight] { sendsStudies ? [.writeImages] : [] }

  /// Made-up patients would hide what was restored.
  package var inTrial: Self? { nil }

  package func settings(at place: ServicePlace) -> [ServiceSetting] {
    var settings: [ServiceSetting] = [
      .init("gateway", place.peers[GatewayService.role]), .init("authorities", place.authorities),
      .init(SiteZone.key.name, timeZone),
    ]
    if sendsForms { settings.append(.init("consentForms", true)) }
    if sendsStudies {
      settings += [.init("imaging", place.url(of: ImagingService.role)), .init("region", place.region)]
    }
    return settings
  }
}
