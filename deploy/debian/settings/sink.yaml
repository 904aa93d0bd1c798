# Settings of gantry-sink.service. `gantry sink --print-config` explains every key.
# Put GANTRY_KEY_FILE, AWS_CA_BUNDLE and PGPASSWORD into sink.env, with mode 600.

#endpoint: https://127.0.0.1:8000
#region: us-east-1
#table: ris-patient-tracking
#postgres: postgresql://gantry@127.0.0.1:5432/ris
#mapping: ris
#admin: 127.0.0.1:7400
