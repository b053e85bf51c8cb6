about: Removes a member of etcd, deletes its data and adds it again.
protocol: linux
nodes: [n0, n1, n2]
config:
  package: etcd-server (Debian) or etcd (conda-forge)
  command: >
    sh -c 'exec etcd --name {{ name }} --data-dir /data/etcd
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://{{ name }}:2379
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://{{ name }}:2380
    --initial-cluster {% for n in nodes %}{{ n.name }}=http://{{ n.name }}:2380,{% endfor %}
    --initial-cluster-state $(cat /data/state 2>/dev/null || echo new)'
  env: { READS: linearizable }
  ready: ready to serve client requests
  roles: { leader: became leader, follower: became follower, candidate: became candidate }
  points: { elected: became leader }
  client: client.py
  actions:
    replace:
      restart: 100ms
      grace: 8s
      run: |
        python3 /etc/replace.py
        rm -rf /data/etcd
        echo existing > /data/state
        sync
  files:
    /etc/replace.py: |
      import json, time
      from http.client import HTTPConnection
      def call(method, **body):
          while True:
              http = HTTPConnection("{{ nodes[(index + 1) % (nodes | length)].name }}", 2379)
              http.request("POST", "/v3/cluster/member/" + method, json.dumps(body))
              response = http.getresponse()
              reply = json.load(response)
              print("member", method, response.status, flush=True)
              if response.status == 200:
                  return reply
              time.sleep(1)
      urls = ["http://{{ name }}:2380"]
      for member in call("list")["members"]:
          if member["peerURLs"] == urls:
              call("remove", ID=member["ID"])
      call("add", peerURLs=urls)
# The timeout also limits how long the script waits for the action.
clients: { count: 2, timeout: 10s, think: 200ms..600ms, keys: 3, mix: { read: 50%, overwrite: 50% } }
script:
  - { at: 8s, through: n2, do: replace, expect: ok }
  - { at: 18s, through: n2, do: write 9 1, expect: ok }
run: { for: 20s, seeds: 0..2 }
expect: { always: [well_formed, linearizable, durable, stays_up], sometimes: [replace] }
