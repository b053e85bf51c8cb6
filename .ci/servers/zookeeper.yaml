about: ZooKeeper keeps a write through a power cut.
protocol: linux
nodes: [n0]
config:
  command: >
    java -cp /usr/share/java/slf4j-simple.jar:/usr/share/java/zookeeper.jar
    org.apache.zookeeper.server.ZooKeeperServerMain /etc/zoo.cfg
  files:
    /etc/zoo.cfg: |
      dataDir=/data
      clientPort=2181
      admin.enableServer=false
  ready: Using checkIntervalMs
  client: zookeeper_client.py
network: { latency: 100us..1ms }
disk: { fsync: 1ms }
faults: [{ crash: "n0", at: 5s, until: 6s }]
script:
  - { at: 3s, through: n0, do: write 1 7, expect: ok }
  - { at: 9s, through: n0, do: read 1, expect: ok }
run: { for: 11s, seeds: 0..1 }
expect: { always: [well_formed, linearizable, stays_up] }
