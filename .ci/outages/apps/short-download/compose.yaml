services:
  mirror:
    extends: { file: services.yaml, service: web }
    command: mirror
    depends_on: [origin]
  origin:
    extends: { file: services.yaml, service: web }
    command: httpd -f -p 80 -h /www
