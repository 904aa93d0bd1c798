internal import ArgumentParser
internal import DocumentKit
internal import Load
internal import OS
internal import Streams

struct DocumentUsageCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "usage", abstract: "Shows the bytes in each tier, and their monthly cost on Amazon S3.",
    discussion: """
      Examples:
        gantry documents usage
        gantry documents usage --bucket reports --json
      """)

  @Option(help: ArgumentHelp("The DynamoDB API with the catalogue.", valueName: "url"))
  var endpoint = DefaultEndpoint.url
  @Option(help: "The region that requests are signed for.") var region: String?
  @Option(help: "The catalogue.") var table = DocumentSettings.defaultTable
  @Option(help: "Count only this bucket.") var bucket: String?
  @Flag(help: "Print JSON.") var json = false

  func run() async throws {
    let service = try ServiceConnection(endpoint: endpoint, region: RequestRegion.name(region, endpoint))
    let usage = try await DocumentUsage(DocumentCatalogue(service.client, table: table), bucket: bucket) {
      Terminal.note("counted \($0) objects")
    }
    Terminal.print(json ? JSONCoding.encode(usage) : usage.text)
  }
}

extension DocumentUsage {
  fileprivate var text: String {
    var table = TextTable(["tier", "objects", "bytes", "USD a month"])
    for (name, tiers) in tiers.map({ ($0.storageClass.rawValue, [$0]) }) + [("all", tiers)] {
      let (objects, bytes) = (tiers.map(\.objects).reduce(0, +), tiers.map(\.bytes).reduce(0, +))
      table.add([name, "\(objects)", "\(bytes)", Decimals.fixed(tiers.map(\.monthlyUSD).reduce(0, +), 6)])
    }
    let notes = [
      (unfinishedUploads, "Unfinished uploads", "Their parts are counted."),
      (objectsTooSmallToMove, "Objects under 128 KiB", "A rule moves them only if it has ObjectSizeGreaterThan."),
      (objectsWithoutBackup, "Objects without a backup", "Their tier has the only copy."),
    ]
    return table.text + "\nThese are Amazon's list prices for storage in us-east-1. Requests cost extra.\n"
      + notes.filter { $0.0 > 0 }.map { "\($1): \($0). \($2)\n" }.joined()
  }
}
