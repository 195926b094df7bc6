# Scrapes every member. The rules expect a job for each cluster, with conclave in its name.
rule_files: [conclave.rules.yml]
scrape_configs:
  - job_name: conclave
    scrape_interval: 15s
    # docs/operations/production.md creates both files. For `conclave dev`, remove these three settings.
    scheme: https
    tls_config: { ca_file: ca.crt }
    authorization: { credentials_file: prometheus.token }
    static_configs:
      - targets: ['10.0.0.1:7400', '10.0.0.2:7400', '10.0.0.3:7400']
