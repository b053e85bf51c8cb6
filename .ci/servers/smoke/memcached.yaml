config:
  package: memcached
  client: client.py
  command: memcached
  env: { PORT: 11211, REQUEST: 'set k 0 0 5\r\nhello\r\nget k\r\n', REPLY: STORED.*hello }
