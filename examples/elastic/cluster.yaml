cluster: bank
member_types:
  server: {open: true, votes: true}
  worker: {open: true, thin: true, max: 50}
  teller: {open: true, thin: true} # no group uses this type: a front end, which only calls
applications: {accounts: {}}
groups:
  - {name: accounts, types: [worker], copies: 32, run: [accounts]}
