config:
  package: influxdb
  client: client.py
  command: influxd
  env:
    PORT: 8086
    REQUEST: 'POST /query?q=CREATE+DATABASE+hello%3BSHOW+DATABASES HTTP/1.0\r\nContent-Length: 0\r\n\r\n'
    REPLY: 200 OK.*hello
