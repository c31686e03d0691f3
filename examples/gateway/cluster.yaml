cluster: gateway
members:
  a1: {addr: "10.77.0.1:7100"}
  b1: {addr: "10.77.0.2:7100"}
  w1: {addr: "10.77.0.3:7100", witness: true}
applications:
  shop:
    command: [./shop, -serve, ":8080"]
    ready: {get: "http://127.0.0.1:8080/"}
  haproxy:
    command: [haproxy, -db, -f, haproxy.cfg]
    vip: {address: 10.77.0.7/24}
    ready: {connect: "10.77.0.7:80"}
    stop: {signal: USR1} # HAProxy finishes its requests
groups:
  - {name: shop, members: [a1, b1], pair: {active: [shop]}}
  - {name: front, members: [a1, b1], pair: {active: [haproxy]}}
