# One member on each Nomad client that has meta.gendac_member and the host volume "gendac".
# In this directory: nomad job run -var image=REGISTRY/gendac:VERSION gendac.nomad.hcl
variable "image" {
  default = "gendac:dev"
}

job "gendac" {
  # A member belongs to the machine that has its state, so Nomad must never move it.
  type = "system"

  constraint {
    attribute = "${meta.gendac_member}"
    operator  = "is_set"
  }

  update {
    max_parallel = 1
    stagger      = "2m"
  }

  group "member" {
    network {
      port "members" {
        static = 7100
      }
    }

    volume "state" {
      type   = "host"
      source = "gendac"
    }

    restart {
      attempts = 10
      interval = "1m"
      delay    = "2s"
      mode     = "delay"
    }

    task "gendac" {
      driver       = "docker"
      kill_timeout = "30s"

      config {
        image        = var.image
        network_mode = "host"
        args         = ["node", "--file", "/local/cluster.yaml", "--name", "${meta.gendac_member}"]
      }

      volume_mount {
        volume      = "state"
        destination = "/var/lib/gendac"
      }

      template {
        data        = file("cluster.yaml")
        destination = "local/cluster.yaml"
      }

      resources {
        cpu    = 200
        memory = 256
      }
    }
  }
}
