services:
  web:
    extends: { file: services.yaml, service: web }
    command: chat
    depends_on: [broker]
  inbox:
    extends: { file: services.yaml, service: web }
    command: chat inbox
    depends_on: [broker]
  broker:
    extends: { file: services.yaml, service: redis }
