# Values that take every branch of the chart that the guide does not.
replicas: 5
image: { repository: registry.example/conclave, tag: '1.10', pullPolicy: Always }
imagePullSecrets: [{ name: registry }]
tls:
  issuerRef: { kind: ClusterIssuer, name: internal-ca }
etcd: { enabled: true, clientCaSecret: etcd-ca }
rejoinSecret: conclave-rejoin
extraCaSecret: company-ca
clusterDomain: k8s.example
extraHosts: [locks.example]
extraEnv: [{ name: CONCLAVE_ELECTION_TIMEOUT, value: '2s' }]
storage: { size: 1Ti, className: ssd }
antiAffinity: preferred
nodeSelector: { pool: '1' }
tolerations: [{ key: dedicated, operator: Exists }]
priorityClassName: system-cluster-critical
podLabels: { team: platform }
podAnnotations: { sidecar.istio.io/inject: 'false' }
automountServiceAccountToken: true
podSecurityContext: { runAsUser: null, runAsGroup: null, fsGroup: null }
networkPolicy: { clients: [] }
monitoring: { enabled: true, labels: { release: prometheus } }
backup:
  enabled: true
  schedule: '@hourly'
  keep: 10000
  url: s3://acme/conclave
  recipients: [age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p]
  serviceAccountName: uploader
  envSecret: bucket
  extraEnv: [{ name: AWS_REGION, value: eu-west-1 }]
dashboardUrl: https://locks.example
webhooks:
  - { name: slack, existingSecret: slack }
  - { name: audit, existingSecret: audit, signed: true, events: [policy.changed], prefix: 'a $(POD_NAME)/' }
