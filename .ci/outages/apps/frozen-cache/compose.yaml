services:
  web:
    extends: { file: services.yaml, service: web }
    command: prices
    depends_on: [cache]
  cache:
    extends: { file: services.yaml, service: redis }
    command: redis-server --save "" --protected-mode no --hz 1
