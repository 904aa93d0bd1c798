# Settings of gantry-documents.service. `gantry documents --print-config` explains every key.
# Put GANTRY_KEY_FILE and AWS_CA_BUNDLE into documents.env.

#endpoint: https://127.0.0.1:8000
#region: us-east-1
#folder: /var/lib/gantry/documents
#encryption: {masterKeyFile: /etc/gantry/keys/master.key}
#listen: 0.0.0.0:9000
#certificate: /etc/gantry/tls/documents.pem
#allowedHosts: [documents.example.com]
#admin: 127.0.0.1:7700
