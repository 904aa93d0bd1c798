internal import Admin
internal import ArgumentParser
internal import Client
internal import DocumentKit
internal import Lifecycle
internal import OS
internal import ReportKit
internal import Streams
internal import Topology

struct DocumentUsageCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "usage", abstract: "Shows the bytes in each tier, and their monthly cost on Amazon S3.",
    discussion: """
      Without --data or --endpoint it asks the cluster in .gantry if that runs, and otherwise AWS_ENDPOINT_URL.
      Examples:
        gantry documents usage
        gantry documents usage --bucket reports --json
      """)

  @OptionGroup var target: UsersTarget
  @Option(help: "The catalogue. Default: the cluster's, or \(DocumentSettings.defaultTable).") var table: String?
  @Option(help: "Count only this bucket.") var bucket: String?
  @Flag(help: "Print JSON.") var json = false

  func run() async throws {
    let usage = try await DocumentUsage(catalogue(), bucket: bucket) {
      Terminal.note("counted \($0) objects")
    }
    Terminal.print(json ? JSONCoding.encode(usage) : usage.text)
  }

  private func catalogue() throws -> DocumentCatalogue {
    guard target.data != nil || (try? target.folder())?.isLocked() == true, let folder = try target.folder() else {
      let endpoint = target.endpoint ?? DefaultEndpoint.url
      // It reads no stream, so it needs no endpoint that can be derived.
      let service = try ServiceConnection(
        endpoint: endpoint, streamsEndpoint: endpoint, region: RequestRegion.name(target.region, endpoint))
      return DocumentCatalogue(service.client, table: table ?? DocumentSettings.defaultTable)
    }
    let cluster = try target.client()
    return DocumentCatalogue(
      DynamoClient(endpoints: cluster.endpoints, region: cluster.region, http: HTTPClient()),
      table: try table ?? ClusterDocuments(of: folder)?.settings.table ?? DocumentSettings.defaultTable)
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
