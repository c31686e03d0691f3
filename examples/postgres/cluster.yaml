cluster: shop
members:
  a1: {addr: "10.0.0.1:7100"}
  b1: {addr: "10.0.0.2:7100"}
  w1: {addr: "10.0.0.3:7100", witness: true}
applications:
  db:
    postgres:
      directory: /var/lib/postgresql/shop
      password_file: /etc/gendac/db.password
groups:
  - {name: db, members: [a1, b1], pair: {active: [db]}}
