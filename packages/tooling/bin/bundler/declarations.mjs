import { writeFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { build } from 'rolldown';
import { dts } from 'rolldown-plugin-dts';

/**
 * Bundles the declarations that `tsc -b` has written for the entry points, for both `import` and `require`.
 *
 * @param {import('./package.mjs').PublishedPackage} published
 * @param {string} dir
 */
export async function bundleDeclarations({ exported, folder, isExternal }, dir) {
  const compiled = (path) => join(folder, 'dist', relative(join(folder, 'src'), path)).replace(/\.ts$/, '.d.ts');
  const input = Object.fromEntries(exported.map((path) => [basename(path, '.ts'), compiled(path)]));
  const plugins = [dts({ dtsOnly: true, generator: 'oxc', tsconfig: false })];
  await build({ cwd: folder, input, external: isExternal, plugins, output: { dir } });
  for (const name of Object.keys(input)) writeFileSync(join(dir, `${name}.d.cts`), `export * from './${name}.js';\n`);
}
