# Transactions of puts of 512-byte values, for measuring their cost beside the workload put.
kind: transact-put
puts: 4
# false: each put goes to a random partition.
onePartition: false
tokens: true
