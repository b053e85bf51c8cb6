config:
  package: ejabberd
  client: client.py
  ready: Start accepting TCP connections
  # Debian's ejabberdctl only runs as root or ejabberd.
  command: erl -sname ejabberd@localhost -noinput -mnesia dir '"/data/db"' -s ejabberd
  files:
    /etc/ejabberd.yml: |
      hosts: [localhost]
      listen: [{ port: 5222, module: ejabberd_c2s }]
  env:
    ERL_LIBS: /usr/lib/x86_64-linux-gnu
    EJABBERD_CONFIG_PATH: /etc/ejabberd.yml
    EJABBERD_LOG_PATH: /data/ejabberd.log
    PORT: 5222
    REQUEST: <stream:stream to="localhost" version="1.0" xmlns="jabber:client" xmlns:stream="http://etherx.jabber.org/streams">
    REPLY: <mechanism>
