# Two members and a witness on one machine, to try gendac out:
#   (umask 077; echo GENDAC_SECRET=$(head -c 24 /dev/urandom | base64) > .env)
#   docker compose up --wait
name: gendac

# Do not add "init: true": that init ends with the member, and the guards die with it. gendac is its own init.
x-member: &member
  image: gendac:dev
  pull_policy: never
  restart: unless-stopped
  stop_grace_period: 2m
  cap_drop: [ALL]
  environment:
    GENDAC_SECRET: ${GENDAC_SECRET:?see the first lines of compose.yaml}
  healthcheck:
    test: [CMD, gendac, ready]
    interval: 5s

services:
  a1:
    <<: *member
    command: [node, --file, /etc/gendac/cluster.yaml, --name, a1]
    volumes: ["./cluster.yaml:/etc/gendac/cluster.yaml:ro", "a1:/var/lib/gendac"]
  b1:
    <<: *member
    command: [node, --file, /etc/gendac/cluster.yaml, --name, b1]
    volumes: ["./cluster.yaml:/etc/gendac/cluster.yaml:ro", "b1:/var/lib/gendac"]
  w1:
    <<: *member
    image: gendac-witness:dev
    command: [--file, /etc/gendac/cluster.yaml, --name, w1]
    volumes: ["./cluster.yaml:/etc/gendac/cluster.yaml:ro", "w1:/var/lib/gendac"]

volumes: {a1: {}, b1: {}, w1: {}}
