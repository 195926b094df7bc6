# From the root of the repository: docker build -f deploy/docker/Dockerfile -t conclave .
# The Release workflow passes a digest.
ARG BASE_IMAGE=node:26-bookworm-slim

# The tarball is the same for every platform, so it is built once, without emulation.
FROM --platform=$BUILDPLATFORM $BASE_IMAGE AS build
WORKDIR /source
COPY . .
RUN npm run pack -- /packed

# pnpm takes versions and hashes from the lockfile, and selects the native libraries for the target platform.
FROM $BASE_IMAGE AS install
WORKDIR /opt/conclave
COPY .pnpmfile.cjs package.json pnpm-lock.yaml pnpm-workspace.yaml ./
COPY packages/cli/package.json packages/cli/
RUN npx --yes "$(node --print 'require("./package.json").packageManager')" install \
    --filter @conclave/cli --prod --frozen-lockfile --ignore-scripts \
  && rm .pnpmfile.cjs package.json pnpm-lock.yaml pnpm-workspace.yaml
COPY --from=build /packed /packed
RUN tar -xzf /packed/conclave-cli-*.tgz --directory packages/cli --strip-components 1 --no-same-owner

FROM $BASE_IMAGE
# These make V8 collect garbage less often, and glibc return freed memory (docs/operations/running.md).
ENV NODE_OPTIONS=--max-semi-space-size=32 MALLOC_ARENA_MAX=2 MALLOC_MMAP_THRESHOLD_=262144
COPY --from=install /opt/conclave /opt/conclave
# Any other user ID can use the volumes through group 0, which is the default group of an unknown user.
RUN ln -s /opt/conclave/packages/cli/bin/conclave.js /usr/local/bin/conclave \
  && install -d -o node -g root -m 0770 /data /secrets
# The user `node`. Kubernetes can verify runAsNonRoot only for a number.
USER 1000
# Use a subdirectory, because the volume root may contain lost+found.
ENV CONCLAVE_DATA=/data/member
# Backups and commands on a stopped member's data need /tmp, even if the root file system is read-only.
VOLUME /data /tmp
# 7400: clients, dashboard, health checks and metrics. 7500: peers.
EXPOSE 7400 7500
# Check liveness only. Restarting a member does not restore a lost quorum or repair a certificate.
# Any response counts, including the 400 that a TLS port sends to plain HTTP. Starting Node.js for each check would take
# more CPU time than an idle member does.
HEALTHCHECK --interval=10s --timeout=3s --start-period=30s --retries=3 \
  CMD ["bash", "-ec", "exec <>/dev/tcp/127.0.0.1/${CONCLAVE_HEALTH_PORT:-7400}; printf 'GET /livez HTTP/1.0\\r\\n\\r\\n' >&0; read -r"]
# On SIGTERM, a leader transfers leadership before it exits.
STOPSIGNAL SIGTERM
ENTRYPOINT ["conclave"]
CMD ["server"]
