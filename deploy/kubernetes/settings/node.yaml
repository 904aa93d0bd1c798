cluster: "@CLUSTER@"
region: us-east-1
name: gantry-node-@ORDINAL@
node: @NUMBER@
listen: 0.0.0.0:7100
admin: 0.0.0.0:7200
data: /var/lib/gantry/node
founders: [1, 2, 3]
peers:
  - {name: gantry-node-0, node: 1, address: "gantry-node-0.gantry-node:7100"}
  - {name: gantry-node-1, node: 2, address: "gantry-node-1.gantry-node:7100"}
  - {name: gantry-node-2, node: 3, address: "gantry-node-2.gantry-node:7100"}
tls: {certificate: /etc/gantry/keys/node.pem, authority: /etc/gantry/keys/authority.pem}
encryption: {masterKeyFile: /etc/gantry/keys/master.key}
logFormat: json
