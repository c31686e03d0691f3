# Members that come and go: scale this job as you like. It needs a Consul agent on each Nomad client.
# In this directory: nomad job run -var image=REGISTRY/gendac:VERSION workers.nomad.hcl
variable "image" {
  default = "gendac:dev"
}

job "gendac-workers" {
  type = "service"

  update {
    max_parallel     = 1
    health_check     = "checks"
    min_healthy_time = "10s"
    auto_revert      = true
  }

  group "worker" {
    # The state lives in the allocations: never scale to 0, and take backups.
    count = 3

    spread {
      attribute = "${node.unique.id}"
    }

    # The members listen on the hosts' network. Without TLS the leader admits whoever reaches them.
    network {
      port "members" {}
      port "admin" {}
    }

    # The admin API listens on loopback for this check. Everything but its probes needs a token there.
    service {
      name     = "gendac-workers"
      provider = "nomad"
      address  = "127.0.0.1"
      port     = "admin"

      check {
        type     = "http"
        path     = "/readyz"
        interval = "2s"
        timeout  = "2s"
      }
    }

    task "gendac" {
      driver       = "docker"
      kill_timeout = "30s"

      config {
        image        = var.image
        network_mode = "host"
        args         = ["node", "--file", "/local/cluster.yaml", "--type", "worker", "--name", "${NOMAD_SHORT_ALLOC_ID}", "--bind", "${NOMAD_ADDR_members}", "--label", "rack=${node.unique.id}", "--data", "/alloc/data/gendac", "--discovery", "consul", "--admin", "unix:/run/gendac/admin.sock,127.0.0.1:${NOMAD_PORT_admin}", "--admin-tokens"]
      }

      template {
        data        = file("workers.yaml")
        destination = "local/cluster.yaml"
      }

      resources {
        cpu    = 200
        memory = 256
      }
    }
  }
}
