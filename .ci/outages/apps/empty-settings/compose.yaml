services:
  web:
    extends: { file: services.yaml, service: web }
    command: settings
