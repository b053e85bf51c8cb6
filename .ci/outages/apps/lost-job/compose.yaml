services:
  web:
    extends: { file: services.yaml, service: web }
    command: jobs
    depends_on: [queue]
  worker:
    extends: { file: services.yaml, service: app }
    command: jobs worker
    depends_on: [queue]
  queue:
    extends: { file: services.yaml, service: redis }
