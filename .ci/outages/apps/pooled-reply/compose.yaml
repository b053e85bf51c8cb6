services:
  web:
    extends: { file: services.yaml, service: web }
    command: profiles
    depends_on: [db]
  db:
    extends: { file: services.yaml, service: redis }
