config:
  package: mosquitto
  client: client.py
  command: /usr/sbin/mosquitto
  env:
    PORT: 1883
    # CONNECT, SUBSCRIBE and PUBLISH in MQTT 3.1.1.
    REQUEST: '\x10\x0c\0\4MQTT\4\2\0\0\0\0\x82\6\0\1\0\1t\0\x30\x08\0\1thello'
    REPLY: hello
