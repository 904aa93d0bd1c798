internal import Node
internal import System

/// The supervisor may not know the formats of a node's files, so it is given this function.
func readFounders(_ directory: String) throws -> [UInt32]? {
  try RecordedFounders.read(directory, on: RealDisk())
}

/// A directory that cannot be read tells nothing: a damaged node must stay replaceable.
func areOfDifferentFoundings(_ one: String, _ other: String) -> Bool {
  (try? RecordedFounders.areApart(one, other, on: RealDisk())) ?? false
}

func readCopies(_ directories: [String]) -> [UInt32: Int]? { RecordedFounders.copies(directories, on: RealDisk()) }
