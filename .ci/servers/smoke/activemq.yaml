config:
  package: activemq
  client: client.py
  command: >
    java -Dactivemq.home=/usr/share/activemq -Dactivemq.base=/data
    -jar /usr/share/activemq/bin/activemq.jar start broker:(stomp://0.0.0.0:61613)
  env:
    PORT: 61613
    REQUEST: 'CONNECT\n\n\0SEND\ndestination:/queue/q\npersistent:true\n\nhello\0SUBSCRIBE\ndestination:/queue/q\n\n\0'
    REPLY: MESSAGE.*hello
