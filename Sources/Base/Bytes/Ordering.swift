/// Stable sorting for code that does not run for each request.
///
/// The compiler writes and optimises a new copy of the standard library's sort for each call of `sorted`. These
/// functions share one copy, which shortens the build.
extension Sequence {
  @inlinable
  public func ordered(by precedes: (Element, Element) -> Bool) -> [Element] {
    let elements: [Element] = Array(self)
    guard elements.count > 1 else { return elements }
    return sortedPositions(count: elements.count) { precedes(elements[$0], elements[$1]) }.map { elements[$0] }
  }

  @inlinable
  public func ordered() -> [Element] where Element: Comparable { ordered(by: <) }
}

@usableFromInline @inline(never) @_semantics("optimize.no.crossmodule")
func sortedPositions(count: Int, by precedes: (Int, Int) -> Bool) -> [Int] { (0..<count).sorted(by: precedes) }
