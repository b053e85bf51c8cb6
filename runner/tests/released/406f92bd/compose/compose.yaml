services:
  db:
    image: redis:7
    command: redis-server --dir /data --protected-mode no --appendonly yes --appendfsync ${APPENDFSYNC:-everysec}
    volumes: [orders:/data]
    healthcheck: { test: [CMD, redis-cli, -e, ping], interval: 1s }
  shop:
    image: python:3-slim
    command: python3 /shop.py
    volumes: [./shop.py:/shop.py:ro]
    depends_on:
      db: { condition: service_healthy }
  tester:
    image: busybox:musl
    command: sleep 86400
    volumes: [./test.sh:/test.sh:ro]
volumes:
  orders:
