endpoint: https://gantry:8000
region: us-east-1
documents: https://gantry-documents:9000
table: ris-patient-tracking
admin: 127.0.0.1:7700
logFormat: json
