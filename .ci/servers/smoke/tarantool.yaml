config:
  package: tarantool
  client: client.py
  command: tarantool /etc/init.lua
  files:
    /etc/init.lua: |
      box.cfg { listen = 3301 }
      box.once("schema", function() box.schema.space.create("s"):create_index("key") end)
      require("console").listen("127.0.0.1:3302")
  env: { PORT: 3302, REQUEST: 'box.space.s:replace{1, 6 * 7}\n', REPLY: '\[1, 42\]' }
