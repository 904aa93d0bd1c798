# Settings of gantry-node.service. `gantry node --print-config` explains every key.
# All processes share the cluster's id. Make one with: openssl rand -hex 16

#cluster: CLUSTER_ID
#region: us-east-1
#name: n1
#node: 1
#listen: 0.0.0.0:7100
#admin: 127.0.0.1:7200
#data: /var/lib/gantry/node
#peers:
#  - {name: n1, node: 1, address: "n1.example.com:7100"}
#  - {name: n2, node: 2, address: "n2.example.com:7100"}
#  - {name: n3, node: 3, address: "n3.example.com:7100"}
#tls: {certificate: /etc/gantry/tls/n1.pem, authority: /etc/gantry/tls/authority.pem}
#encryption: {masterKeyFile: /etc/gantry/keys/master.key}
