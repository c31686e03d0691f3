cluster: bank
members: {m1: {addr: "127.0.0.1:7141"}, m2: {addr: "127.0.0.1:7142"}, m3: {addr: "127.0.0.1:7143"}}
applications: {account: {}}
groups: [{name: accounts, copies: 64, run: [account]}]
