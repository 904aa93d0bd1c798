internal import ArgumentParser

/// `--like-amazon`, for `local`, `cluster up` and drills.
struct LikeAmazonOption: ParsableArguments {
  @Flag(
    name: .customLong("like-amazon"),
    help: """
      Throttle at Amazon's limits, let global indexes lag by 500 ms, keep expired items for two days, and delay one call \
      in 1,000 by 3 s.
      """)
  var isOn = false
}
