# Settings of gantry-coordinator.service. `gantry coordinator --print-config` explains every key.

#cluster: CLUSTER_ID
#region: us-east-1
#name: c1
#listen: 0.0.0.0:8000
#admin: 127.0.0.1:7300
#nodes:
#  - {name: n1, node: 1, address: "n1.example.com:7100"}
#  - {name: n2, node: 2, address: "n2.example.com:7100"}
#  - {name: n3, node: 3, address: "n3.example.com:7100"}
#allowedHosts: [dynamodb.example.com]
#tls: {certificate: /etc/gantry/tls/c1.pem, authority: /etc/gantry/tls/authority.pem}
#authentication: required
#usersKeyRing: {file: /etc/gantry/keys/users.keyring, masterKeyFile: /etc/gantry/keys/master.key}
#audit: {folder: /var/lib/gantry/coordinator/audit, encryption: {masterKeyFile: /etc/gantry/keys/master.key}}
