# Some calls are throttled, then eight in a row: fewer show no missing back-off.
# With `attempts`, an SDK that retries never has to give up.
title: Calls are throttled
topology: bare
timeline:
  - {at: 2s, fault: errors, rule: {error: ProvisionedThroughputExceededException, share: 0.2, attempts: 1}, duration: 6s}
  # An SDK pauses for up to 7 s within one call. A shorter step would let it pass by chance.
  - {at: 12s, fault: errors, rule: {error: ProvisionedThroughputExceededException, calls: 8, attempts: 8}, duration: 8s}
expect:
  findings_max: 0
  finding_kinds: [retry-without-backoff]
