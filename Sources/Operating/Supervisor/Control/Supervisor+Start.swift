internal import Glibc
internal import OS
internal import Synchronization
internal import Topology

/// From the first process to a complete start. Commands do the work; the supervisor remembers how far it is.
extension Supervisor {
  /// The tables and data of the topology are there: no later start makes them again.
  func noteLoaded() -> ControlAnswer {
    // Under the lock, as whoever else changes the state.
    table.withLock { _ in
      do throws(CommandError) {
        guard var state = try ClusterState.load(folder) else { return .failed("\(folder.statePath) is gone") }
        state.isLoaded = true
        try state.save(folder)
        return .done
      } catch {
        return .failed(error.message)
      }
    }
  }

  /// From here on the cluster stays, whatever becomes of the command that started it.
  func noteCompleted() -> ControlAnswer {
    table.withLock { table in
      guard !table.isStopping else { return .failed("the cluster is being taken down") }
      table.description.isComplete = true
      save(table)
      return .done
    }
  }

  /// Ends what a start that was broken off has begun; refused where another command has completed it.
  func abandon() -> ControlAnswer {
    guard !table.withLock({ $0.description.isComplete }) else { return .failed("the cluster is up") }
    log.write("the start was interrupted")
    kill(getpid(), SIGTERM)
    return .done
  }

  /// Ends the cluster where the command that starts it ends before the start is complete, even if it was killed.
  ///
  /// - Parameter pipe: what only that command writes to: it ends with it.
  func end(with pipe: Int32) {
    var status = stat()
    guard fstat(pipe, &status) == 0, status.st_mode & S_IFMT == S_IFIFO else { return }
    BackgroundThread.start {
      var byte: UInt8 = 0
      while read(pipe, &byte, 1) < 0, errno == EINTR {}
      _ = self.abandon()
    }
  }
}
