import Testing

@testable import PostgreSQL
@testable import Sink

struct UnusableURLTests {
  @Test(arguments: [
    "postgresql+psycopg2://me:hidden@db/shop", "jdbc:postgresql://me:hidden@db/shop", "postgresql://me:hidden%@db/shop",
    "postgresql://me:hidden/1@db/shop", "postgresql://me:1@hidden@db/shop", "host=db password=very hidden",
  ])
  func noPartOfAPasswordIsRepeated(url: String) {
    let error: (any Error)? = #expect(throws: (any Error).self) { try PostgresTarget(url) }
    let message: String = error.map { "\($0)" } ?? ""
    #expect(message.contains("write it as postgresql://") && !message.contains("hidden"))
  }
}
