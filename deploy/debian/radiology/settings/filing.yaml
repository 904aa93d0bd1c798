# Settings of gantry-filing.service. `gantry filing --print-config` explains every key.
# Put GANTRY_KEY_FILE and AWS_CA_BUNDLE into filing.env.

#endpoint: https://127.0.0.1:8000
#region: us-east-1
#documents: https://127.0.0.1:9000
#table: ris-patient-tracking
#admin: 127.0.0.1:7701
