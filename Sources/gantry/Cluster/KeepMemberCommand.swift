internal import ArgumentParser
internal import Supervisor

struct KeepMemberCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "keep-member", abstract: "Runs Patroni or etcd for a supervisor.", shouldDisplay: false)

  @Option var config: String

  func run() throws { try MemberKeeper(config: config).run() }
}
