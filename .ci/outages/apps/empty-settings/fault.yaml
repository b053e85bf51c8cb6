# The symptom: PUT web/banner/.*: status 500
faults: [{ disk_full: web, at: 2s, until: 5s }]
run: { for: 7s, seeds: 1 }
