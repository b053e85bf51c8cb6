services:
  web1:
    extends: { file: services.yaml, service: web }
    command: invoices
    depends_on: [db]
  web2:
    extends: { file: services.yaml, service: web }
    command: invoices
    depends_on: [db]
  db:
    extends: { file: services.yaml, service: redis }
