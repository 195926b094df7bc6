# Node.js for Windows, which only src/platforms/windows.test.ts installs. Later versions fail under Wine 8.
# After changing a version, run `pnpm install --lockfile-only` in this folder.
minimumReleaseAge: 4320
nodeLinker: hoisted
supportedArchitectures:
  os: [win32]
  cpu: [x64]
