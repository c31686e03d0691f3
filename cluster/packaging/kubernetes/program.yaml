# deployment.yaml for a Go program with program.Main, with certificates in place of the secret. Read the first lines of that file for Consul.
# The image has your program as its entry point, and gendac on its PATH for the probes. Save the specification below as cluster.yaml, then:
#   gendac init bank -f cluster.yaml
#   for type in server worker; do kubectl create secret generic bank-$type --from-file=bank/types/$type; done
#   kubectl apply -f program.yaml
apiVersion: v1
kind: ConfigMap
metadata: {name: bank-workers}
data:
  # After a change, replace the servers' pods first. Then: kubectl rollout restart deployment/bank-workers. Undo in the reverse order.
  # For a new image, pause that Deployment until the servers have it: see docs/start/installing.md.
  cluster.yaml: |
    cluster: bank
    member_types:
      server: {open: true, votes: true, max: 5}
      worker: {open: true, thin: true, max: 50}
    # Take these from --print-spec, and add "types: [worker]" to each group, so that no handler can end a server.
    applications:
      accounts: {}
    groups:
      - {name: accounts, types: [worker], copies: 32, run: [accounts]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: bank-workers}
spec:
  podSelector: {matchExpressions: [{key: app, operator: In, values: [bank-servers, bank-workers]}]}
  ingress:
    - ports: [{port: 7100}]
      from: [{podSelector: {matchExpressions: [{key: app, operator: In, values: [bank-servers, bank-workers]}]}}]
    - ports: [{port: application}, {port: metrics}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: bank-servers}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: bank-servers}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: bank-servers}
spec:
  replicas: 3 # or 5
  serviceName: bank-servers
  podManagementPolicy: Parallel # after an outage, none is ready until a majority runs
  # With Parallel, a rolling update deletes a pod even while another one is down. Ask "gendac ok-to-stop", then delete each pod,
  # and wait for "gendac ready --proven --wait 5m" in its successor.
  updateStrategy: {type: OnDelete}
  selector: {matchLabels: {app: bank-servers}}
  template:
    metadata: {labels: {app: bank-servers}}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false # they would be variables that begin with GENDAC_
      terminationGracePeriodSeconds: 120 # at SIGTERM a member passes leadership on
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: bank-servers}}}
      containers:
        - name: bank
          image: bank:1
          args:
            - --file=/etc/gendac/cluster.yaml
            - --apply-file
            - --type=server
            - --name=$(POD_NAME)
            - --bind=[$(POD_IP)]:7100
            - --label=rack=$(NODE_NAME) # so that the voters are on different nodes
            - --label=gendac/revision=$(REVISION) # a new revision has to lead the leader behaviours before "gendac ready --proven" passes
            - --metrics=[$(POD_IP)]:9464
            - --tls-cert=/etc/gendac-tls/cert.pem
            - --tls-key=/etc/gendac-tls/key.pem
            - --tls-ca=/etc/gendac-tls/ca.pem
            - --discovery=consul
            - --consul=$(HOST_IP):8500
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: HOST_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: REVISION, valueFrom: {fieldRef: {fieldPath: "metadata.labels['controller-revision-hash']"}}}
            - {name: CONSUL_HTTP_TOKEN, valueFrom: {secretKeyRef: {name: gendac-consul, key: token, optional: true}}}
          ports: [{name: members, containerPort: 7100}, {name: metrics, containerPort: 9464}]
          startupProbe: {exec: {command: [gendac, alive]}, periodSeconds: 2, timeoutSeconds: 3, failureThreshold: 150}
          livenessProbe: {exec: {command: [gendac, alive]}, periodSeconds: 5, timeoutSeconds: 15, terminationGracePeriodSeconds: 5}
          readinessProbe: {exec: {command: [gendac, ready]}, periodSeconds: 3, timeoutSeconds: 15, failureThreshold: 2}
          resources:
            requests: {cpu: 100m, memory: 128Mi} # no limit of CPU: a throttled member may lose its lease
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: specification, mountPath: /etc/gendac}
            - {name: tls, mountPath: /etc/gendac-tls}
            - {name: state, mountPath: /var/lib/gendac}
            - {name: run, mountPath: /run/gendac}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tls, secret: {secretName: bank-server, defaultMode: 0440}}
        - {name: specification, configMap: {name: bank-workers}}
        - {name: run, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata: {name: state}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 4Gi}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: bank-workers}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: bank-workers}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: bank-workers}
spec:
  replicas: 3
  strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  selector: {matchLabels: {app: bank-workers}}
  template:
    metadata: {labels: {app: bank-workers}}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false # they would be variables that begin with GENDAC_
      terminationGracePeriodSeconds: 120 # at SIGTERM a member passes its units on
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: bank-workers}}}
      containers:
        - name: bank
          image: bank:1
          args:
            - --file=/etc/gendac/cluster.yaml
            - --apply-file
            - --type=worker
            - --name=$(POD_NAME)
            - --bind=[$(POD_IP)]:7100
            - --label=rack=$(NODE_NAME)
            - --label=gendac/revision=$(REVISION) # a new revision has to run the applications before the rollout goes on
            - --metrics=[$(POD_IP)]:9464
            - --tls-cert=/etc/gendac-tls/cert.pem
            - --tls-key=/etc/gendac-tls/key.pem
            - --tls-ca=/etc/gendac-tls/ca.pem
            - --discovery=consul
            - --consul=$(HOST_IP):8500
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: HOST_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: REVISION, valueFrom: {fieldRef: {fieldPath: "metadata.labels['pod-template-hash']"}}}
            - {name: CONSUL_HTTP_TOKEN, valueFrom: {secretKeyRef: {name: gendac-consul, key: token, optional: true}}}
          ports: [{name: members, containerPort: 7100}, {name: metrics, containerPort: 9464}, {name: application, containerPort: 8080}]
          startupProbe: {exec: {command: [gendac, alive]}, periodSeconds: 2, timeoutSeconds: 3, failureThreshold: 150}
          livenessProbe: {exec: {command: [gendac, alive]}, periodSeconds: 5, timeoutSeconds: 15, terminationGracePeriodSeconds: 5}
          readinessProbe: {exec: {command: [gendac, ready, --proven]}, periodSeconds: 3, timeoutSeconds: 15, failureThreshold: 2}
          resources:
            requests: {cpu: 100m, memory: 128Mi} # no limit of CPU: a throttled member may lose its lease
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: specification, mountPath: /etc/gendac}
            - {name: tls, mountPath: /etc/gendac-tls}
            - {name: state, mountPath: /var/lib/gendac}
            - {name: run, mountPath: /run/gendac}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tls, secret: {secretName: bank-worker, defaultMode: 0440}}
        - {name: specification, configMap: {name: bank-workers}}
        - {name: state, emptyDir: {}} # it outlives a restart of the container
        - {name: run, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
