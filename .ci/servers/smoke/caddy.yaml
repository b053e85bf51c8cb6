config:
  package: caddy
  client: client.py
  command: caddy file-server --listen :8080 --root /data/www
  files: { www/index.html: hello }
  env: { PORT: 8080, REQUEST: 'GET / HTTP/1.0\r\n\r\n', REPLY: 200.*hello }
