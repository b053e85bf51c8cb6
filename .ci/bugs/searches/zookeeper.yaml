about: Three servers of ZooKeeper that take frequent snapshots. Run it beside a copy of adapter.py.
protocol: linux
nodes: [n0, n1, n2]
config:
  package: zookeeper python3-kazoo
  vars: { jars: /usr/share/java, snap_count: 1000 }
  command: >
    java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp
    {{ jars }}/zookeeper-jute.jar:{{ jars }}/zookeeper.jar:/usr/share/java/slf4j-simple.jar
    org.apache.zookeeper.server.quorum.QuorumPeerMain /etc/zoo.cfg
  files:
    myid: "{{ index + 1 }}"
    /etc/zoo.cfg: |
      dataDir=/data
      clientPort=2181
      admin.enableServer=false
      tickTime=500
      initLimit=10
      syncLimit=5
      snapCount={{ snap_count }}
      preAllocSize=64
      {% for node in nodes %}
      server.{{ node.index + 1 }}={{ node.name }}:2888:3888
      {% endfor %}
  ready: "Peer state changed: (leading|following) - broadcast"
  client: zookeeper.py
# With many keys, a later write seldom hides a lost one.
clients: { keys: 30, mix: { read: 50%, overwrite: 50% } }
swarm:
  extends: all
  disk: { torn_write: ~ }
  config: { vars: [{ snap_count: 10 }, { snap_count: 100 }] }
run: { ending: { limit: 30s } }
expect: { always: [well_formed, linearizable, durable, stays_up] }
