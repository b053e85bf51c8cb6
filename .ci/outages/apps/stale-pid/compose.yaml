services:
  web:
    extends: { file: services.yaml, service: web }
    command: sh /entrypoint.sh
    init: false
    volumes: ["./entrypoint.sh:/entrypoint.sh:ro", "./server.sh:/server.sh:ro"]
