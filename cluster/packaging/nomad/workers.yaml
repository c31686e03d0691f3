# No member is named: each allocation of workers.nomad.hcl is admitted when it starts.
cluster: demo
member_types:
  server: {open: true, votes: true, max: 5}
  worker: {open: true, thin: true, max: 50}
applications:
  # Put your own program here. This one logs the cluster's events, on one member at a time.
  events: {command: [gendac, events, --follow]}
groups:
  - {name: events, types: [worker], pair: {active: [events]}}
