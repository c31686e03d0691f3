# One member on each Nomad client that has meta.gendac_member and the host volume "gendac".
# Give the members a secret: nomad var put nomad/jobs/gendac secret=$(head -c 24 /dev/urandom | base64)
# In this directory: nomad job run -var image=REGISTRY/gendac:VERSION gendac.nomad.hcl
# Nomad replaces a member even while another one is down. So update the job only in this way:
#   sh update.sh gendac -var image=REGISTRY/gendac:VERSION gendac.nomad.hcl
variable "image" {
  default = "gendac:dev"
}

# For certificates in place of the secret, run "gendac init demo -f cluster.yaml", copy demo/members/NAME/*.pem into tls/ of each host volume, and give -var tls=true.
variable "tls" {
  default = false
}

locals {
  tls_files = var.tls ? ["cert", "key", "ca"] : []
  tls_args  = [for name in local.tls_files : "--tls-${name}=/var/lib/gendac/tls/${name}.pem"]

  secret = <<-EOT
    {{ if nomadVarExists "nomad/jobs/gendac" }}{{ with nomadVar "nomad/jobs/gendac" }}{{ range $key, $value := . }}{{ if eq $key "secret" }}GENDAC_SECRET={{ $value }}{{ end }}{{ end }}{{ end }}{{ end }}
  EOT
}

job "gendac" {
  # A member belongs to the machine that has its state, so Nomad must never move it.
  type = "system"

  constraint {
    attribute = "${meta.gendac_member}"
    operator  = "is_set"
  }

  # From Nomad 1.11 on, an update waits until each member is ready. Older versions only wait for stagger.
  update {
    max_parallel      = 1
    stagger           = "2m"
    health_check      = "checks"
    min_healthy_time  = "10s"
    healthy_deadline  = "3m"
    progress_deadline = "5m"
    auto_revert       = false # Nomad would stop a healthy voter before the broken one; update.sh reverts
  }

  group "member" {
    network {
      port "members" {
        static = 7100
      }
      port "admin" {}
    }

    # The admin API listens on loopback for this check. Everything but its probes needs a token there.
    service {
      name     = "gendac"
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
      kill_timeout = "2m" # needs max_kill_timeout on the client

      config {
        image        = var.image
        network_mode = "host"
        args         = concat(["node", "--file", "/local/cluster.yaml", "--name", "${meta.gendac_member}", "--admin", "unix:/run/gendac/admin.sock,127.0.0.1:${NOMAD_PORT_admin}", "--admin-tokens"], local.tls_args)
      }

      volume_mount {
        volume      = "state"
        destination = "/var/lib/gendac"
      }

      template {
        data        = file("cluster.yaml")
        destination = "local/cluster.yaml"
      }

      template {
        data        = local.secret
        destination = "secrets/gendac.env"
        env         = true
        change_mode = "noop" # a restart would stop all members together
      }

      resources {
        cpu    = 200
        memory = 256
      }
    }
  }
}
