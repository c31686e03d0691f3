# No member is named: each allocation of workers.nomad.hcl is admitted when it starts.
cluster: demo
member_types:
  worker: {open: true, max: 50}
applications:
  # Put your own program here. This one logs the cluster's events, on one member at a time.
  events: {command: [gendac, events, --follow]}
groups:
  - {name: events, pair: {active: [events]}}
