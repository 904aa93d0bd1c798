/// A ``LoadRun`` of a workload over HTTP. It is not generic, so the driver is specialised here, in the optimised target.
package final class HTTPLoadRun: Sendable {
  private let run: LoadRun<HTTPWire, WorkloadSource>

  package init(_ settings: LoadSettings, name: RunName, wire: HTTPWireSettings, sources: [WorkloadSource])
    throws(LoadError)
  {
    run = try LoadRun(settings, name: name, wire: wire, sources: sources)
  }

  package var heading: RunSettings { run.heading }

  package func run(_ events: LoadEvents) throws(LoadError) -> RunReport { try run.run(events) }

  package func stop() { run.stop() }
}
