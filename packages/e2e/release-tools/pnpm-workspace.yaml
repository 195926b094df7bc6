# The npm registry of a rehearsed release, and the validator of its SBOM. Verdaccio 6.9 no longer runs on Node.js 20.
# After changing a version, run `pnpm install --lockfile-only` in this folder.
minimumReleaseAge: 4320
nodeLinker: hoisted
