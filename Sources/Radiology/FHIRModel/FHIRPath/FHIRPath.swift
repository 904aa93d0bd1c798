internal import Bytes
internal import Items

/// The part of FHIRPath that R4's search parameters and invariants need. No expression comes from a user.
///
/// It departs from the standard in four ways. `|` keeps duplicates. `=` is false, not unknown, if a side is absent.
/// `resolve()` gives only the type that a reference names. An error gives an empty result.
package struct FHIRPath: Sendable {
  private let term: PathTerm
  /// It begins with `%resource`.
  package let startsAtResource: Bool

  init(_ text: String) { (term, startsAtResource) = (PathTermParser.parse(text), text.hasPrefix("%resource")) }

  /// - Parameter resource: The value of `%resource`, if that is not `node`.
  package func evaluate(_ node: FHIRNode, in resource: FHIRNode? = nil) -> [FHIRNode] {
    term.evaluate(node, resource ?? node)
  }
}

indirect enum PathTerm: Sendable {
  case this, resource
  case literal([FHIRNode])
  case child(PathTerm, name: [UInt8])
  case index(PathTerm, Int)
  case isType(PathTerm, String)
  case asType(PathTerm, String)
  case call(PathTerm, PathFunction, argument: PathTerm)
  case binary(PathTerm, PathOperator, PathTerm)

  func evaluate(_ this: FHIRNode, _ resource: FHIRNode) -> [FHIRNode] {
    switch self {
    case .this: return [this]
    case .resource: return [resource]
    case .literal(let nodes): return nodes
    case .child(let input, let name):
      var found: [FHIRNode] = []
      if case .this = input {
        this.addChildren(named: name, to: &found)
      } else {
        for node in input.evaluate(this, resource) { node.addChildren(named: name, to: &found) }
      }
      return found
    case .index(let input, let index): return Array(input.evaluate(this, resource).dropFirst(index).prefix(1))
    case .isType(let input, let name): return .truth(input.evaluate(this, resource).first?.isA(name))
    case .asType(let input, let name): return input.evaluate(this, resource).filter { $0.isA(name) }
    case .call(let input, let function, let argument):
      return function.apply(to: input.evaluate(this, resource), this: this) { argument.evaluate($0, resource) }
    case .binary(let left, let symbol, let right):
      return symbol.apply(left.evaluate(this, resource)) { right.evaluate(this, resource) }
    }
  }
}

enum PathFunction: String {
  case exists, empty, not, count, first, hasValue, isDistinct, children, descendants, resolve, toInteger, toString
  case `where`, select, all, combine, intersect, subsetOf, startsWith, contains

  func apply(to input: [FHIRNode], this: FHIRNode, argument: (FHIRNode) -> [FHIRNode]) -> [FHIRNode] {
    switch self {
    case .exists: return .truth(!input.isEmpty)
    case .empty: return .truth(input.isEmpty)
    case .not: return .truth(input.single?.bool.map(!))
    case .count: return .number(input.count)
    case .first: return Array(input.prefix(1))
    case .hasValue: return .truth(input.single != nil)
    case .isDistinct: return .truth(input.values.count == input.count)
    case .children: return input.flatMap(\.children)
    case .descendants: return input.flatMap(\.descendants)
    case .resolve:
      return input.compactMap(\.target).compactMap { Definitions.r4.resources[$0.type] }.map { FHIRNode(.null, $0) }
    case .toInteger: return .number(input.single?.text.flatMap { Int($0) })
    case .toString: return .text(input.single.map { $0.text ?? $0.compact })
    case .where: return input.filter { argument($0).single?.bool == true }
    case .select: return input.flatMap(argument)
    case .all: return .truth(input.allSatisfy { argument($0).single?.bool != false })
    case .combine: return input + argument(this)
    case .intersect:
      let others = input.isEmpty ? [] : argument(this).values
      return input.filter { others.contains($0.value) }
    case .subsetOf: return .truth(input.values.isSubset(of: argument(this).values))
    case .startsWith, .contains:
      guard case .string(let text) = input.single, case .string(let part) = argument(this).single else { return [] }
      return .truth(self == .contains ? text.holds(part) : text.starts(with: part))
    }
  }
}
