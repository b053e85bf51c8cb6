config:
  package: slapd
  client: client.py
  setup: /usr/sbin/slapadd -f /etc/slapd.conf -l /etc/entry.ldif
  command: /usr/sbin/slapd -d stats -f /etc/slapd.conf -h ldap://:3890
  image: [/etc/ldap/schema]
  files:
    /etc/slapd.conf: |
      include /etc/ldap/schema/core.schema
      moduleload /usr/lib/ldap/back_mdb
      database mdb
      suffix o=x
      directory /data
    /etc/entry.ldif: |
      dn: o=x
      objectClass: organization
      description: hello
  env:
    PORT: 3890
    # A search for the entry o=x; see RFC 4511, section 4.5.1.
    REQUEST: '\x30\x1e\2\1\1\x63\x19\4\3o=x\n\1\0\n\1\0\2\1\0\2\1\0\1\1\0\x87\1o\x30\0'
    REPLY: hello
