# Three servers keep the state and vote. The workers come and go: scale their Deployment as you like, also to zero.
# It needs a Consul agent on each node, at port 8500. If Consul has ACLs, give it a token with the rights of docs/operate/members.md:
#   kubectl create secret generic gendac-consul --from-literal=token=TOKEN
# Name your registry in "image", then:
#   kubectl create secret generic gendac-secret --from-literal=secret=$(head -c 24 /dev/urandom | base64)
#   kubectl apply -f deployment.yaml
# For certificates, so that a worker cannot speak for a server, save the specification below as cluster.yaml, and instead:
#   gendac init demo -f cluster.yaml
#   for type in server worker; do kubectl create secret generic gendac-$type --from-file=demo/types/$type; done
#   sed 's/#tls //' deployment.yaml | kubectl apply -f -
apiVersion: v1
kind: ConfigMap
metadata: {name: gendac-workers}
data:
  # After a change, replace the servers' pods first. Then: kubectl rollout restart deployment/gendac-workers. Undo in the reverse order.
  # For a new image, pause that Deployment until the servers have it: see docs/start/installing.md.
  cluster.yaml: |
    cluster: demo
    member_types:
      server: {open: true, votes: true, max: 5}
      worker: {open: true, thin: true, max: 50}
    applications:
      # Put your own program here. This one logs the cluster's events, on one member at a time.
      events: {command: [gendac, events, --follow]}
    groups:
      - {name: events, types: [worker], pair: {active: [events]}}
---
# Only members need to reach port 7100.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: gendac-workers}
spec:
  podSelector: {matchExpressions: [{key: app, operator: In, values: [gendac-servers, gendac-workers]}]}
  ingress:
    - ports: [{port: 7100}]
      from: [{podSelector: {matchExpressions: [{key: app, operator: In, values: [gendac-servers, gendac-workers]}]}}]
    - ports: [{port: application}, {port: metrics}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: gendac-servers}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: gendac-servers}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: gendac-servers}
spec:
  replicas: 3 # or 5
  serviceName: gendac-servers
  podManagementPolicy: Parallel # after an outage, none is ready until a majority runs
  # With Parallel, a rolling update deletes a pod even while another one is down. Ask "gendac ok-to-stop", then delete each pod.
  updateStrategy: {type: OnDelete}
  selector: {matchLabels: {app: gendac-servers}}
  template:
    metadata: {labels: {app: gendac-servers}}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false # they would be variables that begin with GENDAC_
      terminationGracePeriodSeconds: 120 # at SIGTERM a member passes leadership on
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: gendac-servers}}}
      containers:
        - name: gendac
          image: gendac:dev
          args:
            - node
            - --file=/etc/gendac/cluster.yaml
            - --apply-file
            - --type=server
            - --name=$(POD_NAME)
            - --bind=[$(POD_IP)]:7100
            - --label=rack=$(NODE_NAME) # so that the voters are on different nodes
            - --metrics=[$(POD_IP)]:9464
            #tls - --tls-cert=/etc/gendac-tls/cert.pem
            #tls - --tls-key=/etc/gendac-tls/key.pem
            #tls - --tls-ca=/etc/gendac-tls/ca.pem
            - --discovery=consul
            - --consul=$(HOST_IP):8500
          env:
            - {name: GENDAC_SECRET, valueFrom: {secretKeyRef: {name: gendac-secret, key: secret, optional: true}}} # certificates can take its place
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: HOST_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: CONSUL_HTTP_TOKEN, valueFrom: {secretKeyRef: {name: gendac-consul, key: token, optional: true}}}
          ports: [{name: members, containerPort: 7100}, {name: metrics, containerPort: 9464}]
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
            #tls - {name: tls, mountPath: /etc/gendac-tls}
      volumes:
        #tls - {name: tls, secret: {secretName: gendac-server, defaultMode: 0440}}
        - {name: specification, configMap: {name: gendac-workers}}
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
metadata: {name: gendac-workers}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: gendac-workers}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: gendac-workers}
spec:
  replicas: 3
  strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  selector: {matchLabels: {app: gendac-workers}}
  template:
    metadata: {labels: {app: gendac-workers}}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false # they would be variables that begin with GENDAC_
      terminationGracePeriodSeconds: 120 # at SIGTERM a member passes its units on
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
            - --apply-file
            - --type=worker
            - --name=$(POD_NAME)
            - --bind=[$(POD_IP)]:7100
            - --label=rack=$(NODE_NAME)
            - --label=gendac/revision=$(REVISION) # a new revision has to run the applications before the rollout goes on
            - --metrics=[$(POD_IP)]:9464
            #tls - --tls-cert=/etc/gendac-tls/cert.pem
            #tls - --tls-key=/etc/gendac-tls/key.pem
            #tls - --tls-ca=/etc/gendac-tls/ca.pem
            - --discovery=consul
            - --consul=$(HOST_IP):8500
          env:
            - {name: GENDAC_SECRET, valueFrom: {secretKeyRef: {name: gendac-secret, key: secret, optional: true}}} # certificates can take its place
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: HOST_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: REVISION, valueFrom: {fieldRef: {fieldPath: "metadata.labels['pod-template-hash']"}}}
            - {name: CONSUL_HTTP_TOKEN, valueFrom: {secretKeyRef: {name: gendac-consul, key: token, optional: true}}}
          ports: [{name: members, containerPort: 7100}, {name: metrics, containerPort: 9464}, {name: application, containerPort: 8080}]
          startupProbe: {exec: {command: [gendac, alive]}, periodSeconds: 2, timeoutSeconds: 3, failureThreshold: 150}
          livenessProbe: {exec: {command: [gendac, alive]}, periodSeconds: 5, timeoutSeconds: 3, terminationGracePeriodSeconds: 5}
          readinessProbe: {exec: {command: [gendac, ready, --proven]}, periodSeconds: 3, timeoutSeconds: 3, failureThreshold: 2}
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
            #tls - {name: tls, mountPath: /etc/gendac-tls}
      volumes:
        #tls - {name: tls, secret: {secretName: gendac-worker, defaultMode: 0440}}
        - {name: specification, configMap: {name: gendac-workers}}
        - {name: state, emptyDir: {}} # it outlives a restart of the container
        - {name: run, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
