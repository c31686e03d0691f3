# Three servers keep the state and vote, on clients with the host volume "gendac". Scale the group "worker" as you like, also to zero.
# It needs a Consul agent on each Nomad client. Give the members a secret, and if Consul has ACLs, a token with the rights of docs/operate/members.md.
# A later "put" must repeat the secret, because it replaces both:
#   nomad var put nomad/jobs/gendac-workers secret=$(head -c 24 /dev/urandom | base64) consul_token=TOKEN
# For a Go program with program.Main, leave "node" out of the args, and give each group of workers.yaml "types: [worker]".
# In this directory: nomad job run -var image=REGISTRY/gendac:VERSION workers.nomad.hcl
# Nomad replaces a server even while another one is down. So update the job only with the script: the servers first, and then the workers.
#   sh update.sh gendac-workers -var image=REGISTRY/gendac:OLD -var server_image=REGISTRY/gendac:NEW workers.nomad.hcl
#   sh update.sh gendac-workers -var image=REGISTRY/gendac:NEW workers.nomad.hcl
variable "image" {
  default = "gendac:dev"
}

# The image of the servers, while it differs from that of the workers.
variable "server_image" {
  default = ""
}

# For certificates in place of the secret, run "gendac init demo -f workers.yaml", give -var tls=true, and before that, in demo/types/TYPE for server and worker:
#   nomad var put nomad/jobs/gendac-workers/TYPE cert=@cert.pem key=@key.pem ca=@ca.pem
variable "tls" {
  default = false
}

locals {
  tls_files = var.tls ? ["cert", "key", "ca"] : []
  tls_args  = [for name in local.tls_files : "--tls-${name}=/secrets/${name}.pem"]

  consul_token = <<-EOT
    {{ $token := "anonymous" }}{{ if nomadVarExists "nomad/jobs/gendac-workers" }}{{ with nomadVar "nomad/jobs/gendac-workers" }}{{ range $key, $value := . }}{{ if eq $key "consul_token" }}{{ $token = $value }}{{ end }}{{ end }}{{ end }}{{ end }}{{ $token }}
  EOT

  secret = <<-EOT
    {{ if nomadVarExists "nomad/jobs/gendac-workers" }}{{ with nomadVar "nomad/jobs/gendac-workers" }}{{ range $key, $value := . }}{{ if eq $key "secret" }}GENDAC_SECRET={{ $value }}{{ end }}{{ end }}{{ end }}{{ end }}
  EOT
}

job "gendac-workers" {
  type = "service"

  update {
    max_parallel      = 1
    health_check      = "checks"
    min_healthy_time  = "10s"
    healthy_deadline  = "5m"
    progress_deadline = "10m"
    auto_revert       = false # Nomad would stop a healthy voter before the broken one; update.sh reverts
  }

  group "server" {
    count = 3

    # A server belongs to the client that has its state.
    constraint {
      distinct_hosts = true
    }

    ephemeral_disk {
      sticky = true
    }

    volume "state" {
      type   = "host"
      source = "gendac"
    }

    # The members listen on the hosts' network.
    network {
      port "members" {}
      port "admin" {}
    }

    # The admin API listens on loopback for this check. Everything but its probes needs a token there.
    service {
      name     = "gendac-servers"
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
      kill_timeout = "2m" # needs max_kill_timeout on the client

      config {
        image        = var.server_image == "" ? var.image : var.server_image
        network_mode = "host"
        args         = concat(["node", "--file", "/local/cluster.yaml", "--apply-file", "--type", "server", "--name", "server-${node.unique.id}", "--bind", "${NOMAD_ADDR_members}", "--label", "rack=${node.unique.id}", "--data", "/var/lib/gendac", "--discovery", "consul", "--consul-token-file", "${NOMAD_SECRETS_DIR}/consul-token", "--admin", "unix:/run/gendac/admin.sock,127.0.0.1:${NOMAD_PORT_admin}", "--admin-tokens"], local.tls_args)
      }

      volume_mount {
        volume      = "state"
        destination = "/var/lib/gendac"
      }

      template {
        data        = file("workers.yaml")
        destination = "local/cluster.yaml"
      }

      template {
        data        = local.consul_token
        destination = "secrets/consul-token"
        change_mode = "noop" # the member reads the file for each request; a restart would stop all members together
      }

      template {
        data        = local.secret
        destination = "secrets/gendac.env"
        env         = true
        change_mode = "noop" # a restart would stop all members together
      }

      dynamic "template" {
        for_each = local.tls_files
        content {
          data        = "{{ with nomadVar \"nomad/jobs/gendac-workers/server\" }}{{ .${template.value} }}{{ end }}"
          destination = "secrets/${template.value}.pem"
          change_mode = "noop"
        }
      }

      resources {
        cpu    = 200
        memory = 256
      }
    }
  }

  group "worker" {
    count = 3

    spread {
      attribute = "${node.unique.id}"
    }

    # The members listen on the hosts' network.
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
        path     = "/readyz?proven"
        interval = "2s"
        timeout  = "2s"
      }
    }

    task "gendac" {
      driver       = "docker"
      kill_timeout = "2m" # needs max_kill_timeout on the client

      config {
        image        = var.image
        network_mode = "host"
        args         = concat(["node", "--file", "/local/cluster.yaml", "--apply-file", "--type", "worker", "--name", "${NOMAD_SHORT_ALLOC_ID}", "--bind", "${NOMAD_ADDR_members}", "--label", "rack=${node.unique.id}", "--label", "gendac/revision=${var.image}", "--data", "/alloc/data/gendac", "--discovery", "consul", "--consul-token-file", "${NOMAD_SECRETS_DIR}/consul-token", "--admin", "unix:/run/gendac/admin.sock,127.0.0.1:${NOMAD_PORT_admin}", "--admin-tokens"], local.tls_args)
      }

      template {
        data        = file("workers.yaml")
        destination = "local/cluster.yaml"
      }

      template {
        data        = local.consul_token
        destination = "secrets/consul-token"
        change_mode = "noop" # the member reads the file for each request; a restart would stop all members together
      }

      template {
        data        = local.secret
        destination = "secrets/gendac.env"
        env         = true
        change_mode = "noop" # a restart would stop all members together
      }

      dynamic "template" {
        for_each = local.tls_files
        content {
          data        = "{{ with nomadVar \"nomad/jobs/gendac-workers/worker\" }}{{ .${template.value} }}{{ end }}"
          destination = "secrets/${template.value}.pem"
          change_mode = "noop"
        }
      }

      resources {
        cpu    = 200
        memory = 256
      }
    }
  }
}
