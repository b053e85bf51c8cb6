services:
  proxy:
    image: nginx
    command: nginx -e stderr -c /etc/nginx/nginx.conf
    volumes: ["./nginx.conf:/etc/nginx/nginx.conf:ro", "./route${FIXED:+-fixed}.conf:/etc/nginx/route.conf:ro"]
    restart: unless-stopped
    expose: [80]
    depends_on: [api]
  api:
    extends: { file: services.yaml, service: web }
    command: httpd -f -p 80 -h /www
