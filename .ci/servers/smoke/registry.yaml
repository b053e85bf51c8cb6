config:
  package: docker-registry
  client: client.py
  command: docker-registry serve /etc/registry.yml
  files:
    /etc/registry.yml: |
      version: 0.1
      storage: { filesystem: { rootdirectory: /data } }
      http: { addr: ":5000" }
  env: { PORT: 5000, REQUEST: 'POST /v2/x/blobs/uploads/ HTTP/1.1\r\nHost: n0\r\n\r\n', REPLY: 202 Accepted }
