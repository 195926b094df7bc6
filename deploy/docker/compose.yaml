# A three-member cluster on one machine, for evaluation only.
#   docker compose -f deploy/docker/compose.yaml up --build
#   npx conclave status          (ws://localhost:7401 to 7403, the dashboard at http://localhost:7401)
# There is no TLS or authentication, so client ports bind to localhost and peer ports are not published.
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

x-environment: &environment
  CONCLAVE_CLUSTER: compose
  CONCLAVE_MEMBERS: >-
    1=ws://localhost:7401,ws://conclave-1:7500
    2=ws://localhost:7402,ws://conclave-2:7500
    3=ws://localhost:7403,ws://conclave-3:7500
  # For HTTP requests from other containers on the network. SDK clients can use any name.
  CONCLAVE_ALLOW_HOSTS: conclave-1 conclave-2 conclave-3
  CONCLAVE_LISTEN_PEER: 0.0.0.0:7500
  CONCLAVE_INSECURE: 'true'

services:
  conclave-1:
    <<: *member
    environment: { <<: *environment, CONCLAVE_ID: '1', CONCLAVE_LISTEN: '0.0.0.0:7401', CONCLAVE_HEALTH_PORT: '7401' }
    ports: ['127.0.0.1:7401:7401']
    volumes: ['data-1:/data']
  conclave-2:
    <<: *member
    environment: { <<: *environment, CONCLAVE_ID: '2', CONCLAVE_LISTEN: '0.0.0.0:7402', CONCLAVE_HEALTH_PORT: '7402' }
    ports: ['127.0.0.1:7402:7402']
    volumes: ['data-2:/data']
  conclave-3:
    <<: *member
    environment: { <<: *environment, CONCLAVE_ID: '3', CONCLAVE_LISTEN: '0.0.0.0:7403', CONCLAVE_HEALTH_PORT: '7403' }
    ports: ['127.0.0.1:7403:7403']
    volumes: ['data-3:/data']

networks:
  conclave:

volumes:
  data-1:
  data-2:
  data-3:
