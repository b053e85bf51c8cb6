config:
  package: gearman-job-server
  client: client.py
  command: /usr/sbin/gearmand --log-file stderr --pid-file /data/gearmand.pid
  # The packet SUBMIT_JOB_BG, whose reply has the job's handle.
  env: { PORT: 4730, REQUEST: '\0REQ\0\0\0\x12\0\0\0\x08f\0\0hello', REPLY: "RES.*H:n0:" }
