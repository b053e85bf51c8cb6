config:
  package: gunicorn
  client: client.py
  command: gunicorn --workers 2 --bind :8080 wsgiref.simple_server:demo_app
  env: { PORT: 8080, REQUEST: 'GET /index.html HTTP/1.0\r\n\r\n', REPLY: 200.*Hello }
