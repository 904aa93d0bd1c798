internal import ArgumentParser
internal import Cache

struct RedisCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "redis", abstract: RedisService.summary,
    discussion: """
      A topology with the key 'redis' starts it:
        gantry redis --config .gantry/redis/settings.yaml
      """, shouldDisplay: false)

  @Option(help: ArgumentHelp("The settings that a topology has written.", valueName: "file")) var config: String

  func run() throws { try RedisServer.run(config: config) }
}
