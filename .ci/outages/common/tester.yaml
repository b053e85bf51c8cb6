services:
  tester: { image: apps, command: sleep 864000, init: true, volumes: ["./test.sh:/test.sh:ro"] }
