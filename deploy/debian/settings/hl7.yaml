# Settings of gantry-hl7.service. `gantry hl7 --print-config` explains every key.
# Put GANTRY_KEY_FILE and AWS_CA_BUNDLE into hl7.env.

#endpoint: https://127.0.0.1:8000
#region: us-east-1
#table: ris-patient-tracking
#listen: 127.0.0.1:2575
#admin: 127.0.0.1:7500
