# Next.js and React. Only src/packaging/react.test.ts installs them, so a fresh clone does not wait for
# them. After changing a version, run `pnpm install --lockfile-only` in this folder.
minimumReleaseAge: 4320
nodeLinker: hoisted
# Next.js needs it only for images.
ignoredOptionalDependencies:
  - sharp
