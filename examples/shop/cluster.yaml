cluster: shop
members: {m1: {addr: "127.0.0.1:7151"}, m2: {addr: "127.0.0.1:7152"}, m3: {addr: "127.0.0.1:7153"}}
applications: {orders: {}, wallets: {}, stock: {}}
groups:
  - {name: orders, copies: 6, run: [orders]}
  - {name: wallets, copies: 6, run: [wallets]}
  - {name: stock, copies: 3, run: [stock]}
