# README.md describes each value.
replicas: 3
allowShrink: false
shrinkPolicy:
  enabled: true
maintenance: false

image:
  repository: conclave
  tag: ''
  pullPolicy: IfNotPresent
imagePullSecrets: []

tls:
  existingSecret: ''
  issuerRef: {}
etcd:
  enabled: false
  clientCaSecret: ''
rejoinSecret: ''
extraCaSecret: ''
clusterDomain: cluster.local
extraHosts: []
extraEnv: []

webhooks: []
dashboardUrl: ''

storage:
  size: 10Gi
  className: ''
resources:
  requests: { cpu: 500m, memory: 1Gi }
  limits: { memory: 2Gi }

antiAffinity: required
nodeSelector: {}
tolerations: []
priorityClassName: ''
podLabels: {}
podAnnotations: {}
automountServiceAccountToken: false
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }

networkPolicy:
  enabled: true
  clients:
    - namespaceSelector:
        matchLabels: { conclave-client: 'true' }

monitoring:
  enabled: false
  alerts: true
  labels: {}

backup:
  enabled: false
  schedule: '17 * * * *'
  keep: 48
  prune: true
  url: ''
  recipients: []
  serviceAccountName: ''
  envSecret: ''
  extraEnv: []
  existingClaim: ''
  storage:
    size: 50Gi
    className: ''
  resources:
    requests: { cpu: 100m, memory: 1Gi }
    limits: { memory: 2Gi }
