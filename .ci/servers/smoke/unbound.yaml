config:
  package: unbound
  client: client.py
  command: /usr/sbin/unbound -dd -c /etc/unbound.conf
  files:
    /etc/unbound.conf: |
      server:
        port: 5300
        username: ""
        directory: /data
        pidfile: /data/unbound.pid
        local-data: "test. TXT hello"
  env: { PORT: 5300, REQUEST: '\0\x16\0\1\1\0\0\1\0\0\0\0\0\0\4test\0\0\x10\0\1', REPLY: hello }
