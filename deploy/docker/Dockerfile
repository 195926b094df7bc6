# From the root of the repository: docker build -f deploy/docker/Dockerfile -t conclave .
FROM node:22-bookworm-slim AS build
WORKDIR /source
COPY . .
# Build the workspace, then extract the CLI with its production dependencies.
RUN node packages/tooling/bin/prepare.mjs build \
  && npx --yes pnpm@10.34.8 --filter @conclave/cli deploy --legacy --prod /app

FROM node:22-bookworm-slim
# A larger young generation reduces garbage collection under load (docs/operations/running.md).
ENV NODE_ENV=production NODE_OPTIONS=--max-semi-space-size=32
COPY --from=build /app /opt/conclave
RUN ln -s /opt/conclave/bin/conclave.js /usr/local/bin/conclave \
  && install -d -o node -g node -m 0700 /data /secrets
USER node
# Use a subdirectory, because the volume root may contain lost+found.
ENV CONCLAVE_DATA=/data/member
VOLUME /data
# 7400: clients, dashboard, health checks and metrics. 7500: peers.
EXPOSE 7400 7500
# Check liveness only. Restarting a member does not restore a lost quorum or repair a certificate.
# Any response counts, including the 400 that a TLS port sends to plain HTTP.
HEALTHCHECK --interval=10s --timeout=3s --start-period=30s --retries=3 \
  CMD ["node", "-e", "fetch(`http://127.0.0.1:${process.env.CONCLAVE_HEALTH_PORT ?? 7400}/livez`).then(() => process.exit(0), () => process.exit(1))"]
# On SIGTERM, a leader transfers leadership before it exits.
STOPSIGNAL SIGTERM
ENTRYPOINT ["conclave"]
CMD ["server"]
