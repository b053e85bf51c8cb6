services:
  db:
    image: broken
    command: /broken serve
    working_dir: /data
    volumes: [counter:/data]
    expose: [8224]
  east:
    image: broken
    command: /broken poll
    working_dir: /taken
    volumes: [taken:/taken]
    depends_on: [db]
  west:
    image: broken
    command: /broken poll
    working_dir: /taken
    volumes: [taken:/taken]
    depends_on: [db]
volumes:
  counter:
  taken:
