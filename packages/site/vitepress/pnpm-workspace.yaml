# Only `npm run docs` and `npm run docs:build` install these packages, so `npm start` does not wait for them. After
# changing a version, run `pnpm install --lockfile-only` in this folder.
minimumReleaseAge: 4320
allowBuilds:
  esbuild: false
