# Members that come and go: scale this Deployment as you like. It needs a Consul agent on each node, at port 8500.
# Name your registry in "image", then: kubectl apply -f deployment.yaml
apiVersion: v1
kind: ConfigMap
metadata: {name: gendac-workers}
data:
  # The cluster starts with this specification. "gendac apply" changes it later.
  cluster.yaml: |
    cluster: demo
    member_types:
      worker: {open: true, max: 50}
    applications:
      # Put your own program here. This one logs the cluster's events, on one member at a time.
      events: {command: [gendac, events, --follow]}
    groups:
      - {name: events, pair: {active: [events]}}
---
# Without TLS the leader admits whoever reaches port 7100.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: gendac-workers}
spec:
  podSelector: {matchLabels: {app: gendac-workers}}
  ingress:
    - ports: [{port: 7100}]
      from: [{podSelector: {matchLabels: {app: gendac-workers}}}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: gendac-workers}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: gendac-workers}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: gendac-workers}
spec:
  replicas: 3 # the state lives in the pods: never scale to 0, and take backups
  strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  selector: {matchLabels: {app: gendac-workers}}
  template:
    metadata: {labels: {app: gendac-workers}}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false # they would be variables that begin with GENDAC_
      terminationGracePeriodSeconds: 90 # at SIGTERM a member passes its vote and its units on
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: gendac-workers}}}
      containers:
        - name: gendac
          image: gendac:dev
          args:
            - node
            - --file=/etc/gendac/cluster.yaml
            - --type=worker
            - --name=$(POD_NAME)
            - --bind=[$(POD_IP)]:7100
            - --label=rack=$(NODE_NAME) # so that the voters are on different nodes
            - --discovery=consul
            - --consul=$(HOST_IP):8500
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: HOST_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
          ports: [{name: members, containerPort: 7100}]
          startupProbe: {exec: {command: [gendac, alive]}, periodSeconds: 2, timeoutSeconds: 3, failureThreshold: 150}
          livenessProbe: {exec: {command: [gendac, alive]}, periodSeconds: 5, timeoutSeconds: 3, terminationGracePeriodSeconds: 5}
          readinessProbe: {exec: {command: [gendac, ready]}, periodSeconds: 3, timeoutSeconds: 3, failureThreshold: 2}
          resources:
            requests: {cpu: 100m, memory: 128Mi} # no limit of CPU: a throttled member may lose its lease
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: specification, mountPath: /etc/gendac}
            - {name: state, mountPath: /var/lib/gendac}
            - {name: run, mountPath: /run/gendac}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: specification, configMap: {name: gendac-workers}}
        - {name: state, emptyDir: {}} # it outlives a restart of the container
        - {name: run, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
