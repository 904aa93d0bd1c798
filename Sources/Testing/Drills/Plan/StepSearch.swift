/// Looks for the fewest steps that still fail. It leaves out halves, then quarters, and at last single steps. Pure.
package struct StepSearch {
  /// The places of the fewest steps that were seen to fail.
  package private(set) var failing: [Int]
  private var passed: Set<[Int]> = []

  package init(steps: Int) { failing = Array(0..<steps) }

  /// The steps to try. Nil when no single step can be left out.
  package var next: [Int]? {
    var size = failing.count
    while size > 1 {
      size = (size + 1) / 2
      for start in stride(from: 0, to: failing.count, by: size).reversed() {
        let rest = Array(failing.prefix(start) + failing.dropFirst(start + size))
        if !passed.contains(rest) { return rest }
      }
    }
    return nil
  }

  package mutating func note(_ steps: [Int], fails: Bool) {
    if fails { failing = steps } else { passed.insert(steps) }
  }
}
