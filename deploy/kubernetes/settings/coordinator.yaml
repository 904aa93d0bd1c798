cluster: "@CLUSTER@"
region: us-east-1
name: gantry-coordinator-@ORDINAL@
listen: 0.0.0.0:8000
admin: 0.0.0.0:7300
nodes:
  - {name: gantry-node-0, node: 1, address: "gantry-node-0.gantry-node:7100"}
  - {name: gantry-node-1, node: 2, address: "gantry-node-1.gantry-node:7100"}
  - {name: gantry-node-2, node: 3, address: "gantry-node-2.gantry-node:7100"}
allowedHosts: [@HOSTS@]
tls: {certificate: /etc/gantry/keys/coordinator.pem, authority: /etc/gantry/keys/authority.pem}
authentication: required
usersKeyRing: {file: /etc/gantry/keys/users.keyring, masterKeyFile: /etc/gantry/keys/master.key}
audit: {folder: /var/lib/gantry/audit, encryption: {masterKeyFile: /etc/gantry/keys/master.key}}
logFormat: json
