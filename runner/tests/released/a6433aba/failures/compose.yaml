services:
  db:
    image: broken
    command: /broken serve
    working_dir: /data
    volumes: [counter:/data]
    expose: [8224]
  tester:
    image: broken
    command: /broken poll
    depends_on: [db]
volumes:
  counter:
