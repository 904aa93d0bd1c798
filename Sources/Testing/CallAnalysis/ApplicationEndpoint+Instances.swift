/// What a drill can do to the calls of single instances. Their numbers begin at 1.
extension ApplicationEndpoint {
  package func activity(of instance: Int) async -> InstanceActivity {
    await onLoop { $0.instances.activity(of: instance) }
  }

  package func setPassage(of instance: Int, to passage: InstancePassage) async {
    await onLoop { $0.instances.set(passage, of: instance) }
  }

  /// Forgets the held calls of an instance that has died.
  package func dropCalls(of instance: Int) async { await onLoop { $0.instances.dropCalls(of: instance) } }

  /// Holds the next write that a lease may protect, and all later calls of its instance.
  package func catchWrite(under history: LeaseHistory) async {
    let (leases, free) = (history.leases, history.work.freeShapes)
    let protected = Set(history.work.writes.filter(\.isProtected).map(\.entry.item))
    let takes = Set(history.terms.map(\.take.shape))
    await onLoop { proxy in
      proxy.instances.trap = { write in
        let isLease = leases.contains(write.item) || takes.contains(write.shape)
        return !isLease && (protected.contains(write.item) || !free.contains(write.shape))
      }
    }
  }

  /// Each write is returned once.
  ///
  /// - Parameter stops: no later write is caught.
  package func takeCaughtWrite(stops: Bool) async -> CaughtWrite? {
    await onLoop { proxy in
      if stops { proxy.instances.trap = nil }
      defer { proxy.instances.caught = nil }
      return proxy.instances.caught
    }
  }

  /// The leases so far, with times that count from the origin.
  ///
  /// - Parameter table: the one that holds the leases, if the user has named it.
  package func leases(in table: String?, since origin: ContinuousClock.Instant) async -> LeaseHistory {
    let (log, seconds) = await onLoop { ($0.recorder.instanceLog, $0.recorder.seconds(at: origin)) }
    return LeaseHistory(log ?? InstanceLog(), table: table, originSeconds: seconds)
  }
}
