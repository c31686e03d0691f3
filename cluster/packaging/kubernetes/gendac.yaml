# Three members. Name your registry in "image", then:
#   kubectl create secret generic gendac-secret --from-literal=secret=$(head -c 24 /dev/urandom | base64)
#   kubectl apply -f gendac.yaml
# For a certificate of its own for each member, save the specification below as cluster.yaml, and instead:
#   gendac init demo -f cluster.yaml
#   kubectl create secret generic gendac-tls $(for m in gendac-0 gendac-1 gendac-2; do for f in cert key ca; do echo --from-file=$m-$f.pem=demo/members/$m/$f.pem; done; done)
#   sed 's/#tls //' gendac.yaml | kubectl apply -f -
apiVersion: v1
kind: ConfigMap
metadata: {name: gendac}
data:
  # The cluster starts with this specification. "gendac apply" changes it later.
  cluster.yaml: |
    cluster: demo
    members:
      gendac-0: {addr: "gendac-0.gendac:7100"}
      gendac-1: {addr: "gendac-1.gendac:7100"}
      gendac-2: {addr: "gendac-2.gendac:7100"}
    applications:
      # Put your own program here. This one logs the cluster's events, on one member at a time.
      events: {command: [gendac, events, --follow]}
    groups:
      - {name: events, members: [gendac-0, gendac-1, gendac-2], pair: {active: [events]}}
---
apiVersion: v1
kind: Service
metadata: {name: gendac}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # no member is ready before it has found a majority
  selector: {app: gendac}
  ports: [{name: members, port: 7100}]
---
# The clients of your program use this service. Write its port here and in the StatefulSet.
apiVersion: v1
kind: Service
metadata: {name: gendac-active}
spec:
  selector: {app: gendac, role: active}
  ports: [{name: application, port: 8080}]
---
# Only members need to reach port 7100.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: gendac}
spec:
  podSelector: {matchLabels: {app: gendac}}
  ingress:
    - ports: [{port: 7100}]
      from: [{podSelector: {matchLabels: {app: gendac}}}]
    - ports: [{port: application}, {port: metrics}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: gendac}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: gendac}}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: gendac}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: gendac}
rules:
  - {apiGroups: [""], resources: [pods], resourceNames: [gendac-0, gendac-1, gendac-2], verbs: [get, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: gendac}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: gendac}
subjects: [{kind: ServiceAccount, name: gendac}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: gendac}
spec:
  serviceName: gendac
  replicas: 3
  podManagementPolicy: Parallel # the first pod cannot become ready alone
  # With Parallel, a rolling update deletes a pod even while another one is down. Ask "gendac ok-to-stop", then delete each pod.
  updateStrategy: {type: OnDelete}
  minReadySeconds: 10
  selector: {matchLabels: {app: gendac}}
  template:
    metadata: {labels: {app: gendac}}
    spec:
      serviceAccountName: gendac
      enableServiceLinks: false # they would be variables that begin with GENDAC_
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: Honor, labelSelector: {matchLabels: {app: gendac}}}
      containers:
        - name: gendac
          image: gendac:dev
          args:
            - node
            - --file=/etc/gendac/cluster.yaml
            - --name=$(POD_NAME)
            - --bind=[$(POD_IP)]:7100
            - --advertise=$(POD_NAME).gendac:7100
            - --metrics=[$(POD_IP)]:9464
            #tls - --tls-cert=/etc/gendac-tls/$(POD_NAME)-cert.pem
            #tls - --tls-key=/etc/gendac-tls/$(POD_NAME)-key.pem
            #tls - --tls-ca=/etc/gendac-tls/$(POD_NAME)-ca.pem
            - --pod=$(POD_NAME)
            - --pod-label=role=events
            - --pod-peers=gendac-0,gendac-1,gendac-2
          env:
            - {name: GENDAC_SECRET, valueFrom: {secretKeyRef: {name: gendac-secret, key: secret, optional: true}}} # certificates can take its place
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
          ports: [{name: members, containerPort: 7100}, {name: metrics, containerPort: 9464}, {name: application, containerPort: 8080}]
          startupProbe: {exec: {command: [gendac, alive]}, periodSeconds: 2, timeoutSeconds: 3, failureThreshold: 150}
          livenessProbe: {exec: {command: [gendac, alive]}, periodSeconds: 5, timeoutSeconds: 3, terminationGracePeriodSeconds: 5}
          readinessProbe: {exec: {command: [gendac, ready]}, periodSeconds: 3, timeoutSeconds: 3, failureThreshold: 2}
          lifecycle:
            preStop: {exec: {command: [gendac, pre-stop, --deadline=30s]}}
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
        #tls - {name: tls, secret: {secretName: gendac-tls, defaultMode: 0440}}
        - {name: specification, configMap: {name: gendac}}
        - {name: run, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata: {name: state}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 4Gi}}
