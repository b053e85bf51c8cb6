about: Everything that a schedule can say.
protocol: register
nodes: [A, B, C]
clients: { count: 2, rate: 50/s, timeout: 1s, mix: { put: 60%, get: 40% } }
script:
  - { at: 1s, through: A, do: put x 1, expect: ok }
schedule:
  - message: A -> B Nothing#3
    delay: 120ms
  - message: A -> B Nothing#4
    delay: 10ms
    copy: 500ms
  - message: "B -> A Nothing #1"
    drop: true
  - { message: c1 -> A request#2, drop: true }
  - { message: A -> c2 reply#1, delay: 1s }
  - { message: c3 -> B request#1, delay: 1s }
  - choice: A Election#2
    is: 180ms
  - choice: A Retry(3)#1_000
    is: 1s
  - choice: B#5
    is: 1
  - left: A#2
    kept: 0
    torn: true
  - crash: B
    when: { step: Nothing#3, after_effect: 1 }
    lasting: 2s
  - crash: C
    when: { step: Election#1, after_effect: 0 }
  - { crash: C, when: { step: start#2, after_effect: 3 } }
  - { crash: C, when: { step: request#1, after_effect: 3 } }
  - { crash: C, when: { step: disk#1, after_effect: 3 } }
faults:
  - crash: A
    at: 1s
    until: 2s
  - pause: A
    at: 1500ms
    until: 3s
    allow_overlap: true
  - link: all
    at: 4s
    loss: 50%
run: { for: 20s, seeds: 0..10 }
expect: { always: [linearizable] }
