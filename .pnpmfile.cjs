// npm reads the root's package.json as the Git package, and cannot parse `catalog:` or `workspace:`. This hook gives
// pnpm the root's development dependencies instead of that package's. See docs/decisions/packaging.md.
function readPackage(manifest) {
  const { pnpmDevDependencies } = manifest;
  return pnpmDevDependencies ? { ...manifest, dependencies: {}, devDependencies: pnpmDevDependencies } : manifest;
}

module.exports = { hooks: { readPackage } };
