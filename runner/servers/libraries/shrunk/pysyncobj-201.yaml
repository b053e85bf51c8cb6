# linearizable does not hold: lost write or stale read: c1#21 was seen by c1#25 at 23733.196ms, but
# c3#26, sent at 24502.649ms, did not see it, and neither did any later read:
#   c3#19 write 3 3000027: ok
#   c1#21 write 3 1000041: unknown
#   c1#25 read 3: 1000041
#   c3#26 read 3: 3000027
# Shrunk (stopped early) from seed 14 with PySyncObj 0.3.11:
#   from 17 faults, 141 requests, 3 nodes, 32.0s, 4,190 events
#   to   5 faults, 89 requests, 3 nodes, 56.0s, 6,997 events
# Some choices are random: other seeds may pass.
#   sim run shrunk/pysyncobj-201.yaml
about: Reproduces a violation of the `linearizable` property.
protocol: linux
nodes: [n0, n1, n2]
config:
  client: client.py
  env:
    ME: '{{ address }}'
    ALL: '{% for n in nodes %}{{ n.address }} {% endfor %}'
disk: { fsync: 0s, lose_unsynced: 100%, torn_write: 0% }
clients: { count: 3 }
script:
  - { at: 175402035ns, by: c3, do: write 3 3000001 }
  - { at: 255897803ns, by: c1, do: write 2 1000001 }
  - { at: 289677861ns, by: c2, do: read 6 }
  - { at: 1419808473ns, by: c3, do: write 2 3000002 }
  - { at: 1620131996ns, by: c1, do: write 7 1000003 }
  - { at: 1880902384ns, by: c3, do: read 2 }
  - { at: 2327963544ns, by: c1, do: read 2 }
  - { at: 2423162579ns, by: c3, do: write 3 3000004 }
  - { at: 2605587975ns, by: c1, do: read 2 }
  - { at: 2842327134ns, by: c1, do: write 7 1000007 }
  - { at: 2945000602ns, by: c3, do: read 7 }
  - { at: 3242506052ns, by: c2, do: read 2 }
  - { at: 3375898909ns, by: c3, do: read 3 }
  - { at: 3596032851ns, by: c1, do: read 2 }
  - { at: 3665314776ns, by: c2, do: read 2 }
  - { at: 3865102366ns, by: c1, do: read 2 }
  - { at: 3921967189ns, by: c3, do: read 2 }
  - { at: 4498705850ns, by: c1, do: write 7 1000012 }
  - { at: 5615381795ns, by: c1, do: read 7 }
  - { at: 5687353863ns, by: c2, do: read 2 }
  - { at: 5903451344ns, by: c1, do: write 3 1000016 }
  - { at: 5934061717ns, by: c3, do: read 2 }
  - { at: 5996997193ns, by: c2, do: write 7 2000012 }
  - { at: 6249033210ns, by: c3, do: read 3 }
  - { at: 6387610062ns, by: c2, do: write 3 2000013 }
  - { at: 6720551838ns, by: c3, do: read 6 }
  - { at: 7102854296ns, by: c1, do: write 2 1000019 }
  - { at: 7288839322ns, by: c3, do: read 6 }
  - { at: 7453979621ns, by: c1, do: write 7 1000020 }
  - { at: 7743865097ns, by: c1, do: read 7 }
  - { at: 7891394512ns, by: c2, do: read 2 }
  - { at: 7983062886ns, by: c1, do: read 2 }
  - { at: 8196347542ns, by: c3, do: write 6 3000017 }
  - { at: 8345901894ns, by: c2, do: read 3 }
  - { at: 8690371920ns, by: c2, do: write 3 2000018 }
  - { at: 8786887704ns, by: c3, do: read 2 }
  - { at: 9328030902ns, by: c3, do: read 7 }
  - { at: 9340247971ns, by: c2, do: write 7 2000020 }
  - { at: 9769681617ns, by: c3, do: read 7 }
  - { at: 9793748892ns, by: c2, do: write 3 2000021 }
  - { at: 10049133470ns, by: c2, do: write 6 2000022 }
  - { at: 10221197988ns, by: c3, do: read 7 }
  - { at: 10609171669ns, by: c3, do: write 2 3000022 }
  - { at: 11507056738ns, by: c2, do: read 7 }
  - { at: 11966145774ns, by: c3, do: read 2 }
  - { at: 12264436999ns, by: c2, do: read 3 }
  - { at: 12275440087ns, by: c1, do: read 6 }
  - { at: 12795021069ns, by: c3, do: write 3 3000027 }
  - { at: 13061410548ns, by: c2, do: write 7 2000028 }
  - { at: 13095386071ns, by: c3, do: read 2 }
  - { at: 13445549804ns, by: c3, do: read 6 }
  - { at: 13598957168ns, by: c2, do: read 7 }
  - { at: 13921674996ns, by: c3, do: read 7 }
  - { at: 14397208437ns, by: c2, do: read 2 }
  - { at: 14925123610ns, by: c2, do: read 2 }
  - { at: 15074003607ns, by: c1, do: read 6 }
  - { at: 15828183618ns, by: c2, do: read 6 }
  - { at: 16318634344ns, by: c1, do: read 3 }
  - { at: 17275761231ns, by: c2, do: read 6 }
  - { at: 17340891450ns, by: c3, do: write 7 3000038 }
  - { at: 17592085129ns, by: c1, do: write 2 1000038 }
  - { at: 18338499566ns, by: c2, do: write 2 2000037 }
  - { at: 18604469us, by: c3, do: read 2 }
  - { at: 18695453938ns, by: c1, do: read 6 }
  - { at: 19372057679ns, by: c2, do: read 2 }
  - { at: 19448948367ns, by: c3, do: read 2 }
  - { at: 19802860132ns, by: c1, do: write 3 1000040 }
  - { at: 20947124444ns, by: c1, do: write 3 1000041 }
  - { at: 20967026716ns, by: c2, do: read 6 }
  - { at: 22218598028ns, by: c1, do: read 2 }
  - { at: 22877829322ns, by: c1, do: read 2 }
  - { at: 23059454970ns, by: c1, do: read 7 }
  - { at: 23069982647ns, by: c2, do: write 2 2000043 }
  - { at: 23494505630ns, by: c1, do: read 3 }
  - { at: 23842324005ns, by: c1, do: write 6 1000047 }
  - { at: 24116988262ns, by: c2, do: read 2 }
  - { at: 24415849470ns, by: c1, do: read 6 }
  - { at: 24502649678ns, by: c3, do: read 3 }
  - { at: 24784503671ns, by: c1, do: read 2 }
  - { at: 24805144066ns, by: c3, do: read 7 }
  - { at: 25187821098ns, by: c3, do: read 3 }
  - { at: 25234907101ns, by: c2, do: read 2 }
  - { at: 25303072934ns, by: c1, do: write 7 1000052 }
  - { at: 25578108642ns, by: c1, do: read 2 }
  - { at: 26384380228ns, by: c2, do: read 3 }
  - { at: 26674193634ns, by: c1, do: read 2 }
  - { at: 27431644811ns, by: c1, do: write 6 1000058 }
  - { at: 27575377506ns, by: c3, do: read 2 }
  - { at: 27691515956ns, by: c1, do: write 3 1000059 }
faults:
  - partition: n0 | n1,n2
    at: 10136718731ns
    until: 12207551450ns
  - kill: n1
    at: 16351909214ns
    until: 16860339552ns
  - kill: n2
    at: 16351909214ns
    until: 16860339552ns
  - kill: n0
    at: 16351909214ns
    until: 16860339552ns
  - kill: n1
    at: 19897318050ns
    until: 20749757632ns
run: { for: 56s, seeds: 14..15 }
expect: { always: [linearizable] }
regression: { variations: 2, stopped_early: true }
