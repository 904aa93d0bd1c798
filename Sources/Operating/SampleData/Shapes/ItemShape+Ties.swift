/// Which attributes have to change together.
extension ItemShape {
  /// By attribute: whether it is of a key, or a key's pattern refers to it.
  func fixed(by key: [String]) -> [Bool] {
    var isFixed = attributes.map { key.contains($0.name) }
    // References go backwards, so one pass from the end finds all of them.
    for place in attributes.indices.reversed() where isFixed[place] {
      for other in references(of: place) { isFixed[other] = true }
    }
    return isFixed
  }

  /// The places of the attributes that can change, each group with all that is tied to it by patterns: whoever changes one
  /// attribute of a group changes the others too, and an item stays in itself consistent.
  package func groups(besides key: [String]) -> [[Int]] {
    let isFixed = fixed(by: key)
    var group = Array(attributes.indices)
    for place in attributes.indices where !isFixed[place] {
      for other in references(of: place) where !isFixed[other] {
        let (kept, left) = (min(group[place], group[other]), max(group[place], group[other]))
        for member in group.indices where group[member] == left { group[member] = kept }
      }
    }
    let free = attributes.indices.filter { !isFixed[$0] }
    return Set(free.map { group[$0] }).sorted().map { number in free.filter { group[$0] == number } }
  }

  private func references(of place: Int) -> [Int] {
    let names = attributes[place].value.references
    return attributes.indices.filter { names.contains(attributes[$0].name) }
  }
}
