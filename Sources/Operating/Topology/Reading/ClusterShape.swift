package import OS

/// What the cluster of a folder was made with, as `state.json` keeps it (``Topology/shape``).
package struct ClusterShape: Equatable, Sendable {
  package struct Region: Equatable, Sendable {
    package var name: String
    package var nodes: [String]
    package var shards: Int
    package var replication: Int
  }

  package var regions: [Region]

  /// Nil for a text of another form.
  package init?(_ text: String) {
    regions = []
    for part in text.split(separator: "; ") {
      let sides = part.split(separator: ": nodes ", maxSplits: 1)
      let words = sides.last?.split(separator: ", ") ?? []
      guard sides.count == 2, words.count == 3, let shards = Int(words[1].prefix { $0 != " " }),
        words[2].hasPrefix("replication "), let replication = Int(words[2].dropFirst("replication ".count))
      else { return nil }
      regions.append(
        Region(
          name: String(sides[0]), nodes: words[0].split(separator: ",").map(String.init), shards: shards,
          replication: replication))
    }
  }
}

extension Topology {
  /// The topology for a folder whose cluster was made with other nodes: with those. Nodes come and go by `gantry cluster
  /// add` and `drain`, since replicas have to move, and never by the file alone. Whatever else differs stays as it is here.
  package func fitted(to state: ClusterState?) -> Topology {
    guard let state, state.shape != shape, let made = ClusterShape(state.shape)?.regions,
      made.map(\.name) == regions.map(\.name)
    else { return self }
    var fitted = self
    for index in made.indices { fitted.regions[index].nodes = made[index].nodes }
    let others = fitted.regions.flatMap(\.coordinators).map(\.name) + otherNames
    // Processes of the file may have taken the names of nodes.
    guard fitted.shape == state.shape, !fitted.regions.flatMap(\.nodes).contains(where: others.contains) else {
      return self
    }
    return fitted
  }

  /// Why a start is refused where the file gives a region another number of shards or replicas than its cluster was made
  /// with; nil where more differs than that.
  package func refusalOfNumbers(in folder: DataFolder, _ state: ClusterState) -> CommandError? {
    guard let made = ClusterShape(state.shape)?.regions, made.map(\.name) == regions.map(\.name) else { return nil }
    for (made, region) in zip(made, regions) {
      for (what, now, then, verb) in [
        ("shards", region.shards, made.shards, "split --to"),
        ("replicas of each shard", region.replication, made.replication, "replication"),
      ] where now != then {
        let flag = region.name == regions[0].name ? "" : " --region \(region.name)"
        let advice =
          what == "shards" && now < then
          ? ", and shards never merge; say \(then) again, or \(folder.adviceForAnotherShape)"
          : "; say \(then) again, start the cluster, and run: \(folder.command("\(verb) \(now)\(flag)"))"
        return CommandError(
          "\(source) says \(now) \(what) for \(region.name), but the cluster in \(folder.path) was created with "
            + "\(then)\(advice)")
      }
    }
    return nil
  }
}

extension DataFolder {
  package var adviceForAnotherShape: String {
    "choose another folder with --data and bring the tables over with gantry copy. If you no longer need the data: "
      + command("down --wipe")
  }
}
