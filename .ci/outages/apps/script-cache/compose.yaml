services:
  web:
    extends: { file: services.yaml, service: web }
    command: tickets
    depends_on: [db]
  db:
    extends: { file: services.yaml, service: redis }
