import Environment
import Node

/// Work takes time: a process that goes through many rows in one turn stands still for everything else, as a real one does.
extension SimulatedCluster {
  /// Less than this is lost among the other times of a simulated turn.
  private static let workTimeMin = Span.microseconds(500)

  /// What the present turn has taken so far.
  func timeForWork(_ machine: SimulatedMachine) -> Span {
    let (rows, items) = workDone(machine)
    return Span(nanoseconds: rows * options.rowTime.nanoseconds + items * options.examinedItemTime.nanoseconds)
  }

  private func workDone(_ machine: SimulatedMachine) -> (rows: UInt64, items: UInt64) {
    guard let scanned = machine.node?.rowsScanned else { return (0, 0) }
    // A replica that was replaced begins to count anew.
    let rows = scanned.all > machine.rowsScanned.all ? scanned.all - machine.rowsScanned.all : 0
    let items = scanned.examined > machine.rowsScanned.examined ? scanned.examined - machine.rowsScanned.examined : 0
    return (rows, items)
  }

  /// At the end of a turn: the process stands still for as long as its work took.
  func takeTimeForWork(_ machine: SimulatedMachine) {
    let time = timeForWork(machine)
    if time > SeedRun.turnMax {
      let (rows, items) = workDone(machine)
      trace.note(now, "VIOLATION", "a turn of \(machine.id) goes through \(rows) rows and looks at \(items) items")
    }
    machine.rowsScanned = machine.node?.rowsScanned ?? (0, 0)
    longestTurn = max(longestTurn, time)
    guard time >= Self.workTimeMin else { return }
    machine.stall = (machine.stall ?? .zero) + time
  }
}
