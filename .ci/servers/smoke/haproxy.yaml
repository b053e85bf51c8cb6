config:
  package: haproxy
  client: client.py
  command: /usr/sbin/haproxy -W -f /etc/haproxy.cfg
  files:
    /etc/haproxy.cfg: |+
      defaults
        mode http
      listen proxy
        bind :8080
        server origin 127.0.0.1:8081 check
      frontend origin
        bind :8081
        http-request return status 200 content-type text/plain string hello
  
  env: { PORT: 8080, REQUEST: 'GET /index.html HTTP/1.0\r\n\r\n', REPLY: 200.*hello }
