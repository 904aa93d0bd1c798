# Settings of gantry-board.service. `gantry board --print-config` explains every key.
# Put GANTRY_KEY_FILE and AWS_CA_BUNDLE into board.env.

#endpoint: https://127.0.0.1:8000
#region: us-east-1
#table: ris-patient-tracking
#listen: 127.0.0.1:8575
#admin: 127.0.0.1:7600
