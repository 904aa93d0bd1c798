/// Nodes and coordinators both have this gauge.
enum ClockMetric {
  static let name: String = "gantry_clock_offset_ms"
  static let help: String = "How far this process's wall clock is ahead of its region's time; negative: behind."
}
