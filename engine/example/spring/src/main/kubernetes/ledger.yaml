# Three members of the ledger, for Kubernetes 1.28 or newer. Balsa's docs/deployment.md has the steps.
apiVersion: v1
kind: ConfigMap
metadata:
  name: ledger
data:
  application.properties: |
    # Until this time an empty volume founds the group; afterwards, or without a time, its peers rebuild it.
    ledger.found-until=
    # After a restore, the id that it has printed.
    ledger.cluster-id=
    ledger.members.0=ledger-0.ledger-peers:9000
    ledger.members.1=ledger-1.ledger-peers:9000
    ledger.members.2=ledger-2.ledger-peers:9000
    ledger.dir=/var/lib/ledger
    ledger.key-file=/etc/ledger/secret/cluster.key
    # A pod may start before its own name resolves, or while the name has the former pod's address.
    ledger.bind=0.0.0.0
    # Leaves room for pods that wait for a processor.
    ledger.election-timeout=1s
    # Callers send this password in 'Authorization: Bearer'. Probes and metrics need none.
    ledger.password-file=/etc/ledger/secret/password
    server.address=0.0.0.0
    server.port=8080
  java.security: |
    # A recreated pod's name is unknown for a moment, and then has another address. The JDK would keep the first
    # answer for 10 s, and an address for 30 s.
    networkaddress.cache.negative.ttl=1
    networkaddress.cache.ttl=5
---
apiVersion: v1
kind: Service
metadata:
  name: ledger-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true # pods become ready only after they have found each other
  selector: {app.kubernetes.io/name: ledger}
  ports:
    - {name: http, port: 8080}
---
apiVersion: v1
kind: Service
metadata:
  name: ledger # for callers: any ready member answers
spec:
  selector: {app.kubernetes.io/name: ledger}
  ports:
    - {name: http, port: 8080}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ledger
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: ledger}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ledger
spec:
  serviceName: ledger-peers
  replicas: 3 # as many as 'ledger.members' names; scaling changes no membership
  podManagementPolicy: Parallel # the first pod needs the others to become ready
  minReadySeconds: 10
  selector:
    matchLabels: {app.kubernetes.io/name: ledger}
  template:
    metadata:
      labels: {app.kubernetes.io/name: ledger}
    spec:
      terminationGracePeriodSeconds: 60 # 5 s of preStop, up to 30 s for Spring's requests, and 5 s for the member
      automountServiceAccountToken: false
      enableServiceLinks: false # Spring would read the service's LEDGER_* variables as settings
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
                matchLabels: {app.kubernetes.io/name: ledger}
      topologySpreadConstraints: # only a preference, so that the pods also start in a cluster without zones
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: ledger}
      containers:
        - name: ledger
          image: ledger:1.0 # built from the Dockerfile beside this file
          command:
            - java
            - "@/opt/ledger/jvm.args"
            - -Xmx1g
            - -XX:+UseG1GC # from a million accounts on, -XX:+UseZGC with a spare core; see docs/tuning.md
            - -XX:+ExitOnOutOfMemoryError
            - -Djava.security.properties=/etc/ledger/settings/java.security
            - -jar
            - /opt/ledger/ledger-1.0.jar
            - --spring.config.additional-location=file:/etc/ledger/settings/application.properties
          env:
            - name: LEDGER_ID
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}
          ports:
            - {name: http, containerPort: 8080}
            - {name: raft, containerPort: 9000, protocol: UDP}
            - {name: raft-next, containerPort: 9001, protocol: UDP}
          startupProbe: # the port opens once the member has verified its log
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe: # fails until a rebuilt member votes, so a rollout and the disruption budget wait for that
            httpGet: {path: /actuator/health/readiness, port: http}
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
            - {name: data, mountPath: /var/lib/ledger}
            - {name: settings, mountPath: /etc/ledger/settings, readOnly: true}
            - {name: secret, mountPath: /etc/ledger/secret, readOnly: true}
            - {name: buffers, mountPath: /dev/shm}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: settings
          configMap: {name: ledger}
        - name: secret
          secret: {secretName: ledger, defaultMode: 0440}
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
