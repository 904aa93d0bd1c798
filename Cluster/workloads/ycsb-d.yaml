# YCSB D, read latest: people read the newest messages. Each load thread reads the initial records and its own
# inserts.
kind: key-value
records: 1000
distribution: latest
mix: {read: 0.95, insert: 0.05}
