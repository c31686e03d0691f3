cluster: shop
members: {m1: {addr: "127.0.0.1:7151"}, m2: {addr: "127.0.0.1:7152"}, m3: {addr: "127.0.0.1:7153"}}
applications: {order: {}, wallet: {}, stock: {}}
groups:
  - {name: orders, copies: 6, run: [order]}
  - {name: wallets, copies: 6, run: [wallet]}
  - {name: stock, copies: 3, run: [stock]}
