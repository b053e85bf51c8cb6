config:
  package: apache2-bin
  client: client.py
  command: /usr/sbin/apache2 -DFOREGROUND -d /data -f /etc/httpd.conf
  files:
    www/index.html: hello
    /etc/httpd.conf: |
      LoadModule mpm_event_module /usr/lib/apache2/modules/mod_mpm_event.so
      LoadModule authz_core_module /usr/lib/apache2/modules/mod_authz_core.so
      Listen 8080
      DocumentRoot /data/www
      DefaultRuntimeDir /data
      PidFile /data/httpd.pid
      ErrorLog /dev/stderr
  env: { PORT: 8080, REQUEST: 'GET /index.html HTTP/1.0\r\n\r\n', REPLY: 200.*hello }
