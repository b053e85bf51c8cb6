protocol: linux
config:
  compose: "../compose.yaml"
  images: images
  # Start the project once, and begin each run with the files that this has left.
  reuse_first_start: true
  # Certificates must be valid on this date.
  start_date: 2027-01-10
  # Unless your images have test commands in /opt/antithesis/test/v1, list some here:
  # tests:
  #   smoke: ./smoke.sh
  #   parallel_driver_write: ./write.sh
  #   finally_check: { on: db, run: /check.sh }
swarm: all
