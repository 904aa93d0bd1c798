internal import ArgumentParser
internal import TimeZones

struct TimeZoneOption: ParsableArguments {
  @Option(name: .customLong("time-zone"), help: ArgumentHelp(SiteZone.help, valueName: "name")) var name: String?

  var zone: TimeZoneRules? { name.flatMap(SiteZone.named) }

  func validate() throws {
    if name != nil, zone == nil { throw ValidationError("--time-zone \(SiteZone.advice).") }
  }
}
