# Items of one 512-byte value, put whole, keys at random; --set records=4 makes them hot. For comparing systems.
kind: key-value
table: values
records: 1000000
fields: 1
fieldBytes: 512
distribution: uniform
mix: {put: 1}
# No preload is needed: a put creates a missing item.
preload: false
