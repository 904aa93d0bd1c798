import Settings
import Testing

@Suite struct ConnectionTextTests {
  @Test(
    "A password is found wherever libpq reads one",
    arguments: [
      ("postgresql://u:s3cret@h:1/db", "s3cret", "postgresql://u@h:1/db", "postgresql://u:xxxxxx@h:1/db"),
      ("postgres://u:a%40%2Fb@h", "a@/b", "postgres://u@h", "postgres://u:xxxxxxxx@h"),
      ("postgresql://u:a?b:c@h/db?x=1", "a?b:c", "postgresql://u@h/db?x=1", "postgresql://u:xxxxx@h/db?x=1"),
      ("postgresql://h/db?password=pw", "pw", "postgresql://h/db", "postgresql://h/db?password=xx"),
      (
        "postgresql://u:old@h/db?user=v&p%61ssword=pw&port=1", "pw", "postgresql://u@h/db?user=v&port=1",
        "postgresql://u:xxx@h/db?user=v&p%61ssword=xx&port=1"
      ),
      ("postgresql+psycopg2://u:pw@h", "pw", "postgresql+psycopg2://u@h", "postgresql+psycopg2://u:xx@h"),
      ("jdbc:postgresql://h/db?password=pw", "pw", "jdbc:postgresql://h/db", "jdbc:postgresql://h/db?password=xx"),
      ("host=h password=pw user=u", "pw", "host=h  user=u", "host=h password=xx user=u"),
      (#"password = 'it\'s me' host=h"#, "it's me", " host=h", "password = xxxxxxxxxx host=h"),
    ])
  func passwords(_ text: String, _ password: String, _ without: String, _ masked: String) {
    let read = ConnectionText(text)
    #expect(read.password == password && read.withoutPassword == without && read.masked == masked)
  }

  @Test(
    "What has no password stays as it is",
    arguments: [
      "postgresql://gantry@127.0.0.1:5432/x?passfile=/a%20b", "postgresql://h/a:b@c", "postgresql://", "postgres://u@",
      "host=h dbname='a password=b'", "host", "password", "", "postgresql:///?",
    ])
  func others(_ text: String) {
    let read = ConnectionText(text)
    #expect(read.password == nil && read.withoutPassword == text && read.masked == text)
  }

  @Test(arguments: [
    ("u:12/34@h/db", true), ("u:a/b@h:1", true), ("u:a@b/c@h/db", true), ("u:a@b@h/db", true), ("u:a/@h/db", true),
    ("u:a%2Fb@h:1/db", false), ("h:1/a@b", false), ("u:a@@socket/db", false), ("u:a@h/db?passfile=/a@b/c", false),
  ])
  func aPasswordWithBareSeparatorsIsNoticed(url: String, isMisread: Bool) {
    #expect(ConnectionText("postgresql://" + url).isMisread == isMisread)
  }
}
