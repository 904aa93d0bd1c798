internal import Node
internal import System

/// The supervisor may not know the formats of a node's files, so it is given this function.
func readFounders(_ directory: String) throws -> [UInt32]? {
  try RecordedFounders.read(directory, on: RealDisk())
}

func areOfDifferentFoundings(_ leaver: String, _ other: String) throws -> Bool {
  try RecordedFounders.areApart(leaver, other, on: RealDisk())
}

func readCopies(_ directories: [String]) -> [UInt32: Int]? { RecordedFounders.copies(directories, on: RealDisk()) }
