config:
  package: clickhouse-server
  client: client.py
  command: /usr/sbin/clickhouse-server --config-file=/data/config.xml
  files:
    config.xml: |
      <yandex>
        <logger><console>1</console></logger>
        <http_port>8123</http_port>
        <path>/data/db/</path>
        <mark_cache_size>5368709120</mark_cache_size>
        <profiles><default/></profiles>
        <quotas><default/></quotas>
        <users><default>
          <password/><profile>default</profile><quota>default</quota>
          <networks><ip>127.0.0.1</ip></networks>
        </default></users>
      </yandex>
  env: { PORT: 8123, REQUEST: 'GET /?query=SELECT+sum(number)+FROM+numbers(100) HTTP/1.0\r\n\r\n', REPLY: 200 OK.*4950 }
