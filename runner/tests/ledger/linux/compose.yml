services:
  db:
    image: broken
    command: /broken serve
    working_dir: /data
    volumes: [counter:/data]
    expose: [8224]
    networks: { default: { ipv4_address: 172.28.0.10 } }
  east: &taker
    image: broken
    command: /broken poll
    working_dir: /taken
    volumes: [taken:/taken]
    depends_on: [db]
    # The program only looks for its server in /etc/hosts.
    extra_hosts: ["db:172.28.0.10"]
  west: *taker
networks:
  default: { ipam: { config: [{ subnet: 172.28.0.0/24 }] } }
volumes:
  counter:
  taken:
