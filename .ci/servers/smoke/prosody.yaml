config:
  package: prosody
  client: client.py
  command: prosody -F --config /etc/prosody.cfg.lua
  files:
    /etc/prosody.cfg.lua: |
      data_path = "/data"
      log = "*console"
      modules_enabled = { "saslauth" }
      c2s_require_encryption = false
      VirtualHost "localhost"
  env:
    PORT: 5222
    REQUEST: <stream:stream to="localhost" version="1.0" xmlns="jabber:client" xmlns:stream="http://etherx.jabber.org/streams">
    REPLY: <mechanism>
