config:
  package: puma ruby-rack
  client: client.py
  command: puma --workers 2
  files:
    config.ru: run ->(_) { [200, {}, ["hello"]] }
  env: { PORT: 9292, REQUEST: 'GET / HTTP/1.0\r\n\r\n', REPLY: 200 OK.*hello }
