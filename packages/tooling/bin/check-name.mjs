#!/usr/bin/env node
// Runs after a project has installed the repository from its Git URL. A package manager installs it under any name that
// the user gives, but its entry points are always those of the SDK. This file is part of that package, and stands alone.
import { realpathSync } from 'node:fs';
import { findPackageJSON } from 'node:module';
import { join } from 'node:path';

const ownManifest = join(import.meta.dirname, '../../../package.json');

function isInstalledAs(name) {
  try {
    return realpathSync(findPackageJSON(name, import.meta.url)) === ownManifest;
  } catch (error) {
    if (error.code === 'ERR_MODULE_NOT_FOUND') return false;
    throw error;
  }
}

const name = ['config', 'openfeature', 'react', 'testing'].map((each) => `@conclave/${each}`).find(isInstalledAs);
if (name !== undefined) {
  console.error(
    `The Git URL of Conclave provides @conclave/client and the command, and not ${name}. ` +
      'Install that from its tarball: see "From tarballs" in docs/guides/installing.md',
  );
  process.exit(2);
}
