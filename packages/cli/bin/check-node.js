// Exits on an unsupported Node.js version. This file and its importers use only syntax that Node.js 12 can parse.
if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(`Conclave needs Node.js 26 or later, but this is Node.js ${process.versions.node}.`);
  process.exit(2);
}
