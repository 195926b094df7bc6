packages:
  - packages/*

# Each dependency has one exact version, so every update is a reviewed change. The tools that only the root uses have
# theirs in its package.json.
catalog:
  '@arethetypeswrong/core': 0.18.5
  '@aws-sdk/client-s3': 3.1201.0
  '@aws-sdk/lib-storage': 3.1200.0
  '@cfworker/json-schema': 5.2.1
  '@codemirror/commands': 6.11.2
  '@codemirror/lang-json': 6.0.2
  '@codemirror/language': 6.13.2
  '@codemirror/state': 6.7.6
  '@codemirror/view': 6.45.0
  '@hyperjump/browser': 1.6.0
  '@hyperjump/json-schema': 1.18.2
  '@lezer/highlight': 1.2.5
  '@noble/curves': 2.5.2
  '@noble/hashes': 2.5.1
  '@node-rs/crc32': 1.10.8
  '@openfeature/core': 1.12.0
  '@openfeature/flagd-core': 4.0.1
  '@openfeature/server-sdk': 1.23.0
  '@openfeature/web-sdk': 1.10.0
  '@opentelemetry/api': 1.10.0
  '@opentelemetry/api-1.4': npm:@opentelemetry/api@1.4.1
  '@opentelemetry/sdk-trace-base': 2.12.2
  '@peculiar/x509': 3.2.0
  '@preact/signals': 2.12.0
  '@redis/client': 6.4.0
  '@smithy/core': 3.44.0
  '@types/node': 26.6.13
  '@types/oidc-provider': 9.16.1
  '@types/pg': 8.23.1
  '@types/react': 19.3.5
  '@types/react-dom': 19.3.0
  '@types/ws': 8.18.2
  age-encryption: 0.3.1
  axe-core: 4.14.2
  classic-level: 3.0.0
  commander: 15.1.0
  croner: 11.2.3
  diff: 10.0.1
  drizzle-orm: 0.45.4
  esbuild: 0.28.2
  etcd3: 1.1.2
  fast-check: 5.0.1
  github-slugger: 2.0.0
  ioredis: 6.2.0
  jose: 6.3.3
  jsonc-parser: 3.3.1
  linkedom: 0.18.15
  lru-cache: 11.6.10
  marked: 18.4.6
  msgpackr: 2.1.6
  oauth4webapi: 3.8.11
  oidc-provider: 9.17.0
  pg: 8.23.1
  pino: 10.4.0
  playwright-core: 1.66.1
  preact: 11.3.0
  prom-client: 15.1.3
  protobufjs: 8.8.1
  publint: 0.3.25
  react: 19.3.1
  react-dom: 19.3.1
  redlock: 5.0.0-beta.2
  reflect-metadata: 0.2.2
  rolldown: 1.6.0
  rolldown-plugin-dts: 0.31.3
  sorted-btree: 2.1.0
  standardwebhooks: 1.4.2
  typescript: 7.1.2
  uplot: 1.6.32
  unhomoglyph: 1.0.6
  vega: 6.5.0
  vega-lite: 6.6.0
  vite: 8.4.6
  ws: 8.23.4
  yaml: 2.9.1
  zod: 4.7.2

# Supply chain protection: a release must be three days old to enter the lockfile, and install scripts are disabled.
# The native packages ship prebuilt binaries, so they need no script.
minimumReleaseAge: 4320
allowBuilds:
  classic-level: false
  esbuild: false
  msgpackr-extract: false
  protobufjs: false

# A package can import only the dependencies that it declares.
hoist: false
