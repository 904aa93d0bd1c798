endpoint: https://gantry:8000
region: us-east-1
folder: /var/lib/gantry/documents
encryption: {masterKeyFile: /etc/gantry/keys/documents.key}
listen: 0.0.0.0:9000
certificate: /etc/gantry/keys/documents.pem
allowedHosts: [@HOSTS@]
admin: 127.0.0.1:7700
logFormat: json
