# Scrapes three pd-node members over mutual TLS. File names are relative to this file.
# Create the certificate with: pd-node certs add tls --client prometheus
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # alerts.yml and dashboard.json select the job "pd" and distinguish clusters by the label "cluster".
  - job_name: pd
    # Without TLS, remove scheme and tls_config.
    scheme: https
    tls_config:
      ca_file: tls/ca.pem
      cert_file: tls/prometheus.pem
      key_file: tls/prometheus-key.pem
    static_configs:
      # List every member: each reports its own health, and only the leader reports the stores.
      - targets: [10.0.1.11:2379, 10.0.1.12:2379, 10.0.1.13:2379]
        labels:
          cluster: main
