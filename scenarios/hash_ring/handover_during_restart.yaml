about: >
  A's write of the new ring fails, but reaches the disk anyway. A recovers that ring, hands its key over to B, and crashes
  again before its first step is complete. B is then the key's only owner.
protocol: hash_ring
nodes: [Keeper, A, B]
network: { latency: 1ms }
clients: { timeout: 5s, retry: 200ms }
script:
  - { at: 0s, through: A, do: remove B }
  - { at: 100ms, through: A, do: cas k9 4000002 4000003 }
  - { at: 180ms, through: A, do: add B }
faults:
  - crash: A,Keeper,B
    at: 150ms
    until: 400ms
  - disk_full: A
    at: 500ms
    until: 600ms
  - disk_fails: A
    at: 650ms
    until: 690ms
schedule:
  - crash: A
    when: { step: start#4, after_effect: 1 }
    lasting: 40ms
  - left: A#2
    kept: 1
  - message: A -> B Received#1
    delay: 10ms
  - message: A -> Keeper Settled#1
    delay: 10ms
  - message: B -> Keeper Settled#1
    delay: 10ms
  - message: Keeper -> B Ring#2
    delay: 10ms
  - message: Keeper -> c1 reply#1
    delay: 10ms
  - message: c1 -> Keeper request#1
    delay: 10ms
run: { for: 6475ms, seeds: 0..1, ending: { enabled: false } }
expect: { always: [one_owner_per_key], schedule: optional }
