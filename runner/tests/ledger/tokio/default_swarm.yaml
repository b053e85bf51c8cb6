about: A service under the default swarm.
protocol: service
swarm: all
run: { seeds: 0..8 }
expect: { always: [fresh_reads] }
