cluster: bank
member_types:
  worker: {open: true, max: 50}
  teller: {open: true} # no group uses this type: a front end, which only calls
applications: {account: {}}
groups:
  - {name: accounts, types: [worker], copies: 32, run: [account]}
