# What the services of the applications extend.
services:
  app:
    image: apps
    init: true
    restart: unless-stopped
    environment: { FIXED: "${FIXED:-}" }
  web:
    extends: app
    expose: [80]
  redis:
    image: redis
    command: redis-server --dir /data --save "" --appendonly yes --appendfsync always --protected-mode no --hz 1
    restart: unless-stopped
    expose: [6379]
