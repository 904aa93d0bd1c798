# The topology of gantry-cluster.service: a whole test cluster on this host, on loopback.
# `gantry cluster up --print-config` explains every key. /usr/share/gantry/topologies has more examples.
# Only root and the user gantry are served. This line lets every user of the host read and change all data:
#localUsers: all
regions:
  - name: us-east-1
    nodes: [{name: n1}, {name: n2}, {name: n3}]
    coordinators: [{name: c1, port: 8000}]
