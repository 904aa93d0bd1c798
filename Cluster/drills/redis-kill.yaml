# The board looks patients up while their names change. A killed Redis comes back empty. A paused one comes back with
# outdated entries, which the board must not serve.
title: Redis is killed and paused under the board's lookups
topology: cached
load:
  rate: 20
  duration: 32s
  answer_within: 3s
timeline:
  - {at: 4s, fault: kill, target: redis, duration: 4s}
  - {at: 14s, fault: pause, target: redis, duration: 5s}
  - {at: 26s, fault: kill, target: redis, duration: 2s}
expect:
  lost_acknowledged_writes: 0
  lookups_correct: true
  errors_max: 0
  converged_within_s: 20
selftest:
  without: the database behind the cache
  timeline:
    - {at: 4s, fault: kill, target: [redis, postgres], duration: 6s}
  missed: [lookups_correct]
