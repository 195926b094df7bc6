# Three members in the namespace `conclave`: kubectl apply -f conclave.yaml
# Adjust the image, storage class and sizes. If you rename the StatefulSet, Service or Namespace, update the member URLs.
# Programs in the cluster connect to ws://conclave.conclave.svc:7400.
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
        { "id": 1, "clientUrl": "ws://conclave-0.conclave.conclave.svc:7400", "peerUrl": "ws://conclave-0.conclave.conclave.svc:7500" },
        { "id": 2, "clientUrl": "ws://conclave-1.conclave.conclave.svc:7400", "peerUrl": "ws://conclave-1.conclave.conclave.svc:7500" },
        { "id": 3, "clientUrl": "ws://conclave-2.conclave.conclave.svc:7400", "peerUrl": "ws://conclave-2.conclave.conclave.svc:7500" }
      ],
      "allowHosts": [".conclave", ".conclave.svc", ".conclave.svc.cluster.local"],
      "listen": "0.0.0.0:7400",
      "listenPeer": "0.0.0.0:7500",
      "insecure": true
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
  updateStrategy: { type: RollingUpdate }
  # Let a restarted member catch up before the next one stops.
  minReadySeconds: 10
  selector:
    matchLabels: { app: conclave }
  template:
    metadata:
      labels: { app: conclave }
      annotations:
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
          # conclave-0 is member 1.
          command: ['sh', '-c', 'exec conclave server --config /etc/conclave/conclave.json --id "$((${HOSTNAME##*-} + 1))"']
          ports:
            - { name: clients, containerPort: 7400 }
            - { name: peers, containerPort: 7500 }
          # Liveness ignores quorum, because a restart does not restore it.
          livenessProbe:
            httpGet: { path: /livez, port: clients }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: clients }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          # Allow five minutes to load a large state.
          startupProbe:
            httpGet: { path: /livez, port: clients }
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
      volumes:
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
# There is no TLS or authentication yet. Admit only members, and clients in namespaces labeled conclave-client=true.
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
