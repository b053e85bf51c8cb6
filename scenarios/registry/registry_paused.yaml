about: >
  Service A dies, and the registry is paused for much longer than A's lease. When it resumes, it handles the
  registration of B before the overdue timer of that lease. The watching client still receives a list without A.
protocol: registry
nodes: [Registry, A, B]
config: { lease: 200ms }
network: { latency: 1ms }
clients: { timeout: 2s, retry: 2s }
script:
  - { at: 50ms, through: Registry, do: watch, expect: value x }
  - { at: 52ms, through: Registry, do: watch, expect: value y }
faults:
  - { crash: A, at: 55ms }
  - { pause: Registry, at: 60ms, until: 1s }
schedule:
  - { message: B -> Registry Renew#1, drop: true }
run: { for: 2s, seeds: 0..10 }
expect: { always: all }
