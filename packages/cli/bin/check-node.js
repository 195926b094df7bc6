// Exits on an unsupported Node.js version. This file and its importers use only syntax that Node.js 12 can parse.
const [major, minor] = process.versions.node.split('.').map(Number);

if (!((major === 20 && minor >= 19) || (major === 22 && minor >= 12) || major > 22)) {
  console.error(`Conclave needs Node.js 20.19+ or 22.12+ (not 21), but this is Node.js ${process.versions.node}.`);
  process.exit(2);
}
