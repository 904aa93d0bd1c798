internal import ArgumentParser
internal import Lifecycle

/// `--without`, for `cluster up` and `cluster restore`.
struct WaiverOptions: ParsableArguments {
  private static let names = ArchiveAdmission.Waivers.allNames.joined(separator: ", ")

  @Option(
    help: ArgumentHelp(
      "Give up a protection that the topology drops, a store that the archive has lost, or an unfinished restore. "
        + "Repeat it for more: \(Self.names).", valueName: "name"))
  var without: [String] = []

  func validate() throws {
    guard let unknown = without.first(where: { !ArchiveAdmission.Waivers.allNames.contains($0) }) else { return }
    throw ValidationError("--without takes \(Self.names), and not '\(unknown)'.")
  }

  func waivers(lacksArchive: Bool, takesOver: Bool) -> ArchiveAdmission.Waivers {
    var waivers = ArchiveAdmission.Waivers()
    waivers.names = without
    waivers.lacksArchive = lacksArchive
    waivers.takesOver = takesOver
    return waivers
  }
}
