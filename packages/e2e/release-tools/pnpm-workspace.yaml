# The npm registry of a rehearsed release, and the validator of its SBOM.
# After changing a version, run `pnpm install --lockfile-only` in this folder.
minimumReleaseAge: 4320
nodeLinker: hoisted
