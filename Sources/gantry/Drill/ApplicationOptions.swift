internal import ArgumentParser
internal import Drills

/// The options of a drill around a command.
struct ApplicationOptions: ParsableArguments {
  @Option(help: ArgumentHelp("A line for the shell that creates tables and data first.", valueName: "line"))
  var before: String?
  @Option(help: ArgumentHelp("A line for the shell that checks invariants at the end.", valueName: "line"))
  var afterwards: String?
  @Option(
    help: ArgumentHelp(
      "A line for the shell that sends requests to the command, which is then a service. Each run must exit with 0.",
      valueName: "line"))
  var traffic: String?
  @Flag(help: "Run the command once without faults, and report on its calls.") var observe: Bool = false
  @Flag(help: "Let findings name partition keys.") var showKeys: Bool = false
  @Flag(help: "Give each access key its own tables, as parallel tests need.") var separateAccessKeys: Bool = false

  var isGiven: Bool {
    before != nil || afterwards != nil || traffic != nil || observe || showKeys || separateAccessKeys
  }

  func validate() throws {
    guard before != "", afterwards != "", traffic != "" else {
      throw ValidationError("--before, --traffic and --afterwards take a line for the shell.")
    }
  }

  func apply(to plan: inout ApplicationPlan) {
    plan.before = before ?? plan.before
    plan.afterwards = afterwards ?? plan.afterwards
    if let traffic { (plan.traffic, plan.isService) = (traffic, true) }
    plan.showsKeys = showKeys
    plan.separatesAccessKeys = separateAccessKeys
  }
}
