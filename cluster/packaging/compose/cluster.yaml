# Two members and a witness. Each finds the others by their host names.
cluster: demo
members:
  a1: {addr: "a1:7100"}
  b1: {addr: "b1:7100"}
  w1: {addr: "w1:7100", witness: true}
applications:
  # Put your own program here. This one logs the cluster's events, on one member at a time.
  events: {command: [gendac, events, --follow]}
groups:
  - {name: events, members: [a1, b1], pair: {active: [events]}}
