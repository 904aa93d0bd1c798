# Scrapes the processes that targets.json lists. On one machine, `gantry cluster targets > targets.json` writes that file.
# Paths count from this file's folder.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [records.yml, alerts.yml]

scrape_configs:
  - job_name: gantry
    file_sd_configs:
      - files: [targets.json]
