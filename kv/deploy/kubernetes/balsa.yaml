# Three Balsa nodes, for Kubernetes 1.28 or newer. docs/deployment.md has the steps.
apiVersion: v1
kind: ConfigMap
metadata:
  name: balsa
data:
  node.conf: |
    members = 0=balsa-0.balsa-peers:9000,1=balsa-1.balsa-peers:9000,2=balsa-2.balsa-peers:9000
    # A pod with an empty volume is rebuilt from these, or waits for 'balsa init'. It never founds a cluster by itself.
    discover = balsa-0.balsa-peers:7400,balsa-1.balsa-peers:7400,balsa-2.balsa-peers:7400
    dir = /var/lib/balsa
    cluster-key-file = /etc/balsa/secret/cluster.key
    # A pod may start before its own name resolves.
    bind = 0.0.0.0
    # Other pods are refused until 'balsa user set' gives them a password.
    resp-bind = 0.0.0.0
    resp-port = 7400
    http-bind = 0.0.0.0
    http-port = 8400
    # Leaves room for pods that wait for a processor.
    election-timeout = 1s
---
apiVersion: v1
kind: Service
metadata:
  name: balsa-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true # pods become ready only after they have found each other
  selector: {app.kubernetes.io/name: balsa}
  ports:
    - {name: http, port: 8400}
---
apiVersion: v1
kind: Service
metadata:
  name: balsa # for clients: any ready node answers
spec:
  selector: {app.kubernetes.io/name: balsa}
  ports:
    - {name: resp, port: 7400}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: balsa
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: balsa}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: balsa
spec:
  serviceName: balsa-peers
  replicas: 3 # as many as 'members' names; remove a member before its pod, as docs/deployment.md shows
  # A rollout heeds no disruption budget, and may stop a pod while another is down: 'balsa status --check --all' first.
  podManagementPolicy: Parallel # the first pod needs the second to become ready
  minReadySeconds: 10
  selector:
    matchLabels: {app.kubernetes.io/name: balsa}
  template:
    metadata:
      labels: {app.kubernetes.io/name: balsa}
    spec:
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity: # remove this to try it on one machine
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: balsa}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway # DoNotSchedule insists on it, but needs that label on the machines
          labelSelector:
            matchLabels: {app.kubernetes.io/name: balsa}
      containers:
        - name: balsa
          image: balsa:3.0.0 # built from the Dockerfile beside this file
          command: [/opt/balsa/bin/balsa, node]
          env:
            - name: BALSA_NODE_CONFIG
              value: /etc/balsa/settings/node.conf
            - name: BALSA_NODE_ID
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: BALSA_NODE_ADVERTISE
              value: balsa-$(BALSA_NODE_ID).balsa-peers.$(NAMESPACE).svc:7400
            - name: BALSA_NODE_HTTP_HOSTS # /metrics answers under these, IP addresses and the names in 'members'
              value: balsa-$(BALSA_NODE_ID).balsa-peers.$(NAMESPACE).svc,balsa-$(BALSA_NODE_ID).balsa-peers.$(NAMESPACE).svc.cluster.local
            - name: BALSA_CLUSTER # for commands under 'kubectl exec'
              value: balsa-0.balsa-peers:7400,balsa-1.balsa-peers:7400,balsa-2.balsa-peers:7400
            - name: BALSA_CLUSTER_KEY_FILE # likewise
              value: /etc/balsa/secret/cluster.key
            - name: BALSA_OPTS
              value: -Xmx1g
          ports:
            - {name: resp, containerPort: 7400}
            - {name: http, containerPort: 8400}
            - {name: raft, containerPort: 9000, protocol: UDP}
            - {name: raft-next, containerPort: 9001, protocol: UDP}
          # With tls-cert, add 'scheme: HTTPS' to the probes.
          startupProbe: # the port is closed while an empty volume waits; a restart after an hour does no harm
            httpGet: {path: /live, port: http}
            periodSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet: {path: /live, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /ready, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
          lifecycle:
            preStop: # lets the service drop the pod; on the SIGTERM that follows, a leader hands over
              exec:
                command: [sleep, "5"]
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/balsa}
            - {name: settings, mountPath: /etc/balsa/settings, readOnly: true}
            - {name: secret, mountPath: /etc/balsa/secret, readOnly: true}
            - {name: buffers, mountPath: /dev/shm}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: settings
          configMap: {name: balsa}
        - name: secret
          secret: {secretName: balsa, defaultMode: 0440}
        - name: buffers
          emptyDir: {medium: Memory, sizeLimit: 256Mi}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
