config:
  package: prometheus
  client: client.py
  command: prometheus --config.file=/etc/prometheus.yml --storage.tsdb.path=/data/db
  files:
    /etc/prometheus.yml: |
      scrape_configs: [{ job_name: self, static_configs: [{ targets: ["localhost:9090"] }] }]
  env: { PORT: 9090, REQUEST: 'GET /api/v1/query?query=6*7 HTTP/1.0\r\n\r\n', REPLY: 'success.*"42"' }
