# A three-member cluster on one machine, for evaluation only. In this directory:
#   docker compose up --build --detach
#   docker compose cp conclave-1:/secrets/ca.crt .
#   docker compose exec conclave-1 conclave token create ana --role admin --data /data/member
#   export CONCLAVE_ENDPOINTS=wss://localhost:7401 CONCLAVE_CA=$PWD/ca.crt CONCLAVE_TOKEN=THE_PRINTED_TOKEN
#   npx conclave status          (the dashboard is at https://localhost:7401)
x-member: &member
  build:
    context: ../..
    dockerfile: deploy/docker/Dockerfile
  image: conclave
  restart: unless-stopped
  stop_grace_period: 15s
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  networks: [conclave]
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
  CONCLAVE_LISTEN_PEER: 0.0.0.0:7500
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
        [ -s /secrets/founding.secret ] || head -c 32 /dev/urandom | base64 > /secrets/founding.secret
    volumes: ['authority:/data', 'secrets:/secrets']
  conclave-1:
    <<: *member
    environment: { <<: *environment, CONCLAVE_ID: '1', CONCLAVE_LISTEN: '0.0.0.0:7401', CONCLAVE_HEALTH_PORT: '7401' }
    ports: ['127.0.0.1:7401:7401']
    volumes: ['data-1:/data', 'secrets:/secrets:ro']
  conclave-2:
    <<: *member
    environment: { <<: *environment, CONCLAVE_ID: '2', CONCLAVE_LISTEN: '0.0.0.0:7402', CONCLAVE_HEALTH_PORT: '7402' }
    ports: ['127.0.0.1:7402:7402']
    volumes: ['data-2:/data', 'secrets:/secrets:ro']
  conclave-3:
    <<: *member
    environment: { <<: *environment, CONCLAVE_ID: '3', CONCLAVE_LISTEN: '0.0.0.0:7403', CONCLAVE_HEALTH_PORT: '7403' }
    ports: ['127.0.0.1:7403:7403']
    volumes: ['data-3:/data', 'secrets:/secrets:ro']

networks:
  conclave:

volumes:
  data-1:
  data-2:
  data-3:
  authority:
  secrets:
