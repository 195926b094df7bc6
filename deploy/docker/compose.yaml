# A three-member cluster with TLS and access control on one machine, for evaluation. See docs/operations/docker.md.
name: conclave

x-member: &member
  image: ghcr.io/OWNER/REPOSITORY:1.0.0-rc.6
  restart: unless-stopped
  stop_grace_period: 30s
  mem_limit: 1g
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  depends_on:
    setup: { condition: service_completed_successfully }

x-environment: &environment
  CONCLAVE_CLUSTER: compose
  CONCLAVE_MEMBERS: >-
    1=wss://localhost:7401,wss://conclave-1:7500
    2=wss://localhost:7402,wss://conclave-2:7500
    3=wss://localhost:7403,wss://conclave-3:7500
  # For HTTP requests from other containers on the network.
  CONCLAVE_ALLOW_HOSTS: conclave-1 conclave-2 conclave-3
  CONCLAVE_LISTEN: '[::]:7400'
  CONCLAVE_LISTEN_PEER: '[::]:7500'
  CONCLAVE_TLS_CERT: /secrets/localhost.crt
  CONCLAVE_TLS_KEY: /secrets/localhost.key
  CONCLAVE_FOUNDING_SECRET: /secrets/founding.secret

services:
  # Renews the certificate at each start. The CA's key stays in a volume that the members do not mount.
  setup:
    <<: *member
    restart: 'no'
    depends_on: {}
    healthcheck: { disable: true }
    entrypoint: [sh, -ec]
    command:
      - |
        conclave cert create /data localhost,127.0.0.1,conclave-1,conclave-2,conclave-3
        cp /data/ca.crt /data/localhost.crt /data/localhost.key /secrets
        chmod 644 /secrets/ca.crt
        [ -s /secrets/founding.secret ] || head -c 32 /dev/urandom | base64 > /secrets/founding.secret
    volumes: ['authority:/data', 'secrets:/secrets']
  conclave-1:
    <<: *member
    environment: { <<: *environment, CONCLAVE_ID: '1' }
    ports: ['127.0.0.1:7401:7400']
    volumes: ['data-1:/data', 'secrets:/secrets:ro']
  conclave-2:
    <<: *member
    environment: { <<: *environment, CONCLAVE_ID: '2' }
    ports: ['127.0.0.1:7402:7400']
    volumes: ['data-2:/data', 'secrets:/secrets:ro']
  conclave-3:
    <<: *member
    environment: { <<: *environment, CONCLAVE_ID: '3' }
    ports: ['127.0.0.1:7403:7400']
    volumes: ['data-3:/data', 'secrets:/secrets:ro']

volumes:
  data-1:
  data-2:
  data-3:
  authority:
  secrets:
