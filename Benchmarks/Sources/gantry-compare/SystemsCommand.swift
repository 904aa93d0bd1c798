internal import ArgumentParser
internal import Comparison

struct SystemsCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "systems", abstract: "Gantry, etcd, ZooKeeper, NATS KV and MongoDB, with three members each.",
    discussion: "Example: Benchmarks/compare --systems gantry,nats --seconds 5 --keys 10000 --results /dev/null")

  @OptionGroup var options: CommonOptions
  @Option(
    help: """
      The systems, separated by commas. Ratios are those of the first to each of the others. 'pipelined' is a Gantry whose \
      clients may share connections, and 'tuned' one with the topology compact.
      """)
  var systems: String = "gantry,etcd,zookeeper,nats"
  @Option(help: "The etcd binary.") var etcd: String?
  @Option(help: "The class path of ZooKeeper's server. java must be in PATH.") var zookeeper: String?
  @Option(help: "The nats-server binary.") var nats: String?
  @Option(help: "The mongod binary.") var mongodb: String?
  @Flag(help: "Only puts and strong reads of random keys, by many clients.") var brief = false

  func validate() throws { _ = try choices() }

  func run() throws {
    var comparisons = options.comparisons(keys: 1_000_000)
    comparisons.isBrief = brief
    try comparisons.compare(choices(), title: "Against other systems")
  }

  private func choices() throws(ValidationError) -> [SystemChoice] {
    let names: [Substring] = systems.split(separator: ",", omittingEmptySubsequences: false)
    guard Set(names).count == names.count else { throw ValidationError("--systems names a system twice.") }
    return try names.map(choice)
  }

  private func choice(_ name: Substring) throws(ValidationError) -> SystemChoice {
    func given(_ place: String?) throws(ValidationError) -> String {
      guard let place else { throw ValidationError("Give --\(name), or leave \(name) out of --systems.") }
      return place
    }
    switch name {
    case "gantry": return .gantry
    case "tuned": return .tunedGantry
    case "pipelined": return .pipelinedGantry
    case "etcd": return .etcd(executable: try given(etcd))
    case "zookeeper": return .zooKeeper(classPath: try given(zookeeper))
    case "nats": return .nats(executable: try given(nats))
    case "mongodb": return .mongoDB(executable: try given(mongodb))
    default:
      throw ValidationError(
        "--systems takes gantry, etcd, zookeeper, nats, mongodb, tuned and pipelined, and not '\(name)'.")
    }
  }
}
