# Nothing is on unless it is named here. Each linter says why it is worth its noise.
# Run it with: go run ./bench/cmd/check -only format,lint
version: "2"

run:
  build-tags: [process] # so that the tests with real processes are looked at too

formatters:
  enable: [gofumpt] # one way to lay out a file
  settings:
    gofumpt:
      module-path: github.com/gendac/gendac

linters:
  default: none
  enable:
    - depguard     # a core decides and nothing else: it may not reach for actors, logs or chance
    - errcheck     # an error nobody looked at is a false success
    - errorlint    # errors are wrapped here; == and type assertions on them miss that
    - exhaustive   # a switch over phases must name every phase
    - forbidigo    # a core reads no clock: time is an event
    - govet        # what the compiler ought to say
    - ineffassign  # a value nobody reads is a mistake
    - nolintlint   # a silenced linter says which one and why
    - revive       # the few rules below
    - sloglint     # one key for one thing, and messages that can be searched for
    - staticcheck  # bugs, and calls of what is deprecated
    - unused       # dead code misleads
  settings:
    depguard:
      rules:
        core:
          files: ["**/core.go", "**/core_*.go", "!$test"]
          list-mode: lax
          allow: [$gostd, github.com/gendac/gendac, go.etcd.io/raft, google.golang.org/protobuf, github.com/tidwall/btree]
          deny:
            - {pkg: github.com/asynkron/protoactor-go, desc: "a core is pure: actors belong into actor.go"}
            - {pkg: log, desc: "a core is pure: the shell logs its transitions"}
            - {pkg: math/rand, desc: "a core is pure: chance comes in as part of an event"}
            - {pkg: crypto/rand, desc: "a core is pure: chance comes in as part of an event"}
            - {pkg: net, desc: "a core is pure: the shell talks to the world"}
            - {pkg: os, desc: "a core is pure: the shell talks to the world"}
            - {pkg: github.com, desc: "a core imports the standard library, its siblings and raft"}
            - {pkg: google.golang.org/grpc, desc: "a core is pure: the shell talks to the world"}
        users:
          files: ["**/examples/**", "!**/examples/internal/**", "!**/examples/pair/**", "!$test"] # those two stage faults
          list-mode: lax
          deny:
            - {pkg: github.com/gendac/gendac/behaviours/plumbing, desc: "an example uses only what users may"}
            - {pkg: github.com/gendac/gendac/gdict/plumbing, desc: "an example uses only what users may"}
            - {pkg: github.com/gendac/gendac/actors/plumbing, desc: "an example uses only what users may"}
            - {pkg: github.com/gendac/gendac/cluster/plumbing, desc: "an example uses only what users may"}
        host:
          files: ["**/*.go"]
          list-mode: lax
          deny:
            - {pkg: github.com/asynkron/protoactor-go/cluster, desc: "it expels a paused member for ever; see docs/internals/architecture.md"}
            - {pkg: github.com/asynkron/protoactor-go/router, desc: "it races; see docs/internals/architecture.md"}
            - {pkg: github.com/asynkron/protoactor-go/persistence, desc: "the log is ours; see docs/internals/architecture.md"}
    errcheck:
      exclude-functions: # writing to a terminal: nobody could do anything about it
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        # closing a connection or a pipe: nothing depends on it any more, and nobody could do anything about it
        - (*os.File).Close
        - (io.Closer).Close
        - (net.Conn).Close
        - (net.Listener).Close
        - (*google.golang.org/grpc.ClientConn).Close
    exhaustive:
      default-signifies-exhaustive: true
    forbidigo:
      forbid:
        - pattern: ^time\.(Now|Since|Until|After|AfterFunc|Sleep|Tick|NewTimer|NewTicker)$
          msg: "a core reads no clock: take the time as part of an event, ask for a timer as an effect"
      analyze-types: true
    nolintlint:
      require-explanation: true
      require-specific: true
    sloglint:
      attr-only: true
      static-msg: true
      key-naming-case: snake
      forbidden-keys: [error, why, problem, cause, time, level, msg, source] # err is an error, reason is what was decided by
    staticcheck:
      checks: ["all", "-QF*", "-ST1000", "-ST1003", "-ST1020", "-ST1021", "-ST1022", "-S1016"] # no taste; comments are the business of revive
    revive:
      rules:
        - name: context-as-argument # first, where everybody looks for it
        - name: dot-imports         # nobody sees where a name comes from
        - name: error-strings       # they end up in the middle of a line
        - name: exported            # every exported name has a comment that begins with it
          arguments: [disableStutteringCheck]
        - name: indent-error-flow   # the way that goes well runs down the left edge
        - name: package-comments    # what a package is stands above it
        - name: receiver-naming     # one name for one thing
        - name: redefines-builtin-id # len, max and the like keep their meaning
  exclusions:
    generated: strict
    rules:
      - path-except: (^|/)core(_[a-z_]+)?\.go$
        linters: [forbidigo]
      - path: _test\.go$
        text: "^exported:" # a test says what it is for in its name
        linters: [revive]
      - path: _test\.go$
        linters: [errorlint, forbidigo, sloglint] # a test may well want the very value, and the clock, and log as it likes
      - path: ^(actors/grain|cluster/internal/grainmove)/ # they move grains out of that cluster
        text: protoactor-go/cluster
        linters: [depguard]
      - path: ^cluster/internal/likeness/ # it compares users' programs with and without gendac, and is not built with the race detector
        linters: [depguard]
      - path: (^|/)routers(_hung|_poison)?_test\.go$ # users' trees have routers; these files are not built with the race detector
        text: protoactor-go/router
        linters: [depguard]
      - text: "exported (const|var)|exported method Defaults\\." # explained beside the name, or by the interface
        linters: [revive]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
