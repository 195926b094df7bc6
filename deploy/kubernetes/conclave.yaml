# Three members in the namespace `conclave`, with TLS and enforced access rules. The pods wait for their certificate:
#   kubectl apply -f conclave.yaml
#   openssl rand -hex 32 | kubectl -n conclave create secret generic conclave-founding --from-file secret=/dev/stdin
#   conclave certs create --ca certs 'conclave.conclave.svc,*.conclave.conclave.svc,localhost'
#   kubectl -n conclave create secret tls conclave-tls \
#     --cert certs/conclave.conclave.svc.crt --key certs/conclave.conclave.svc.key
#   kubectl -n conclave rollout status statefulset/conclave
#   kubectl -n conclave exec conclave-0 -- conclave auth token create ana --role admin --data /data/member
#   kubectl -n conclave delete secret conclave-founding
# Without the founding secret, pods that lose their volumes cannot found an empty cluster in the place of this one.
# docs/operations/upgrading.md shows how to replace such a pod, and docs/operations/disaster.md how to restore a backup.
# cert-manager can maintain conclave-tls instead. Members load a renewed certificate without a restart.
# Before you change its CA, read docs/operations/runbooks/certificate.md.
# Adjust the image, storage class and sizes. If you rename the StatefulSet, Service or Namespace, update the member URLs.
# Programs in the cluster connect to wss://conclave.conclave.svc:7400, with certs/ca.crt and a token.
apiVersion: v1
kind: Namespace
metadata:
  name: conclave
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: conclave
  namespace: conclave
data:
  conclave.json: |
    {
      "data": "/data/member",
      "cluster": "kubernetes",
      "members": [
        { "id": 1, "clientUrl": "wss://conclave-0.conclave.conclave.svc:7400", "peerUrl": "wss://conclave-0.conclave.conclave.svc:7500" },
        { "id": 2, "clientUrl": "wss://conclave-1.conclave.conclave.svc:7400", "peerUrl": "wss://conclave-1.conclave.conclave.svc:7500" },
        { "id": 3, "clientUrl": "wss://conclave-2.conclave.conclave.svc:7400", "peerUrl": "wss://conclave-2.conclave.conclave.svc:7500" }
      ],
      "allowHosts": [".conclave", ".conclave.svc", ".conclave.svc.cluster.local"],
      "listen": "0.0.0.0:7400",
      "listenPeer": "0.0.0.0:7500",
      "foundingSecret": "/secrets/founding/secret",
      "tlsCert": "/secrets/tls/tls.crt",
      "tlsKey": "/secrets/tls/tls.key"
    }
---
# Headless service. It publishes unready pods, because members must reach each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: conclave
  namespace: conclave
  labels: { app: conclave }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: conclave }
  ports:
    - { name: clients, port: 7400 }
    - { name: peers, port: 7500 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: conclave
  namespace: conclave
  labels: { app: conclave }
spec:
  serviceName: conclave
  replicas: 3
  # Start all pods together, because a lone member has no quorum and never becomes ready. Updates still roll one by one.
  podManagementPolicy: Parallel
  # With the partition spelled out, a deleted pod always comes back with the current template.
  updateStrategy: { type: RollingUpdate, rollingUpdate: { partition: 0 } }
  # Let a restarted member catch up before the next one stops.
  minReadySeconds: 10
  selector:
    matchLabels: { app: conclave }
  template:
    metadata:
      labels: { app: conclave }
      annotations:
        # The scrape job needs the CA, a token with `cluster read`, and server_name: conclave.conclave.svc.
        prometheus.io/scheme: https
        prometheus.io/scrape: 'true'
        prometheus.io/port: '7400'
    spec:
      # SIGTERM first waits for a majority without this member, then transfers leadership: 7 seconds at most.
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: conclave }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: conclave }
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: conclave
          image: conclave:0.1.0
          # conclave-0 has the address of member 1. A member that replaces it keeps this command.
          command: ['sh', '-c', 'exec conclave server --config /etc/conclave/conclave.json --id "$((${HOSTNAME##*-} + 1))"']
          env:
            - name: CONCLAVE_JOIN
              valueFrom:
                secretKeyRef: { name: conclave-join, key: token, optional: true }
          ports:
            - { name: clients, containerPort: 7400 }
            - { name: peers, containerPort: 7500 }
          # Liveness ignores quorum, because a restart does not restore it.
          livenessProbe:
            httpGet: { path: /livez, port: clients, scheme: HTTPS }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: clients, scheme: HTTPS }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          # Allow five minutes to load a large state.
          startupProbe:
            httpGet: { path: /livez, port: clients, scheme: HTTPS }
            periodSeconds: 2
            failureThreshold: 150
          resources:
            requests: { cpu: 500m, memory: 512Mi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: configuration, mountPath: /etc/conclave, readOnly: true }
            # No subPath: such a mount does not receive updates.
            - { name: tls, mountPath: /secrets/tls, readOnly: true }
            - { name: founding, mountPath: /secrets/founding, readOnly: true }
      volumes:
        # Mode 288 is 0440.
        - name: tls
          secret: { secretName: conclave-tls, defaultMode: 288 }
        - name: founding
          secret: { secretName: conclave-founding, defaultMode: 288, optional: true }
        - name: configuration
          configMap: { name: conclave }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        # Use SSDs: every write waits for fdatasync.
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
---
# Node drains evict at most one member at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: conclave
  namespace: conclave
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: conclave }
---
# Admit only members, and clients in namespaces labeled conclave-client=true.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: conclave
  namespace: conclave
spec:
  podSelector:
    matchLabels: { app: conclave }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: { app: conclave }
      ports:
        - { port: 7400 }
        - { port: 7500 }
    - from:
        - namespaceSelector:
            matchLabels: { conclave-client: 'true' }
      ports:
        - { port: 7400 }
