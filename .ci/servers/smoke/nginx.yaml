config:
  package: nginx
  client: client.py
  command: /usr/sbin/nginx -e stderr -c /etc/nginx.conf
  files:
    www/index.html: hello
    /etc/nginx.conf: |
      daemon off;
      worker_processes auto;
      pid /data/nginx.pid;
      events {}
      http {
        sendfile on;
        access_log /data/access.log;
        {% for kind in ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"] %}
        {{ kind }}_temp_path /data/{{ kind }};
        {% endfor %}
        server { listen 8080; root /data/www; }
      }
  env: { PORT: 8080, REQUEST: 'GET / HTTP/1.0\r\n\r\n', REPLY: 200 OK.*hello }
