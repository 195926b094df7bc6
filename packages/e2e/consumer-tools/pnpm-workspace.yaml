# Tools that users combine with the SDK. Only the tests in src/packaging install them, so a fresh clone does not wait for
# their 300 packages. After changing a version, run `pnpm install --lockfile-only` in this folder.
minimumReleaseAge: 4320
nodeLinker: hoisted
