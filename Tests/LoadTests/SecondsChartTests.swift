import Load
import ReportKit
import Testing

@Suite struct SecondsChartTests {
  @Test func aLongRunKeepsItsSpike() {
    var values = [Double](repeating: 1, count: 3_001)
    values[1_501] = 777.125
    let html = SecondsChart.html(title: "Calls", caption: "", series: [("calls", values)], bands: [])
    #expect(html.contains("777.125") && html.contains("the highest of 3 seconds"))
  }
}
