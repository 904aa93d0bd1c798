# As prometheus.yml, for a cluster with TLS. `gantry certificates issue prometheus --monitor` makes prometheus.pem.
# Copy it and authority.pem into this file's folder.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [records.yml, alerts.yml]

scrape_configs:
  - job_name: gantry
    scheme: https
    tls_config:
      ca_file: authority.pem
      cert_file: prometheus.pem
      key_file: prometheus.pem
      # Every member's certificate has this name, whatever its address is.
      server_name: member.gantry.internal
    file_sd_configs:
      - files: [targets.json]
