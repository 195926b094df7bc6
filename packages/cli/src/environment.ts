const clientVariables = ['ENDPOINTS', 'CA', 'TOKEN', 'TOKEN_FILE', 'NAMESPACE', 'METADATA'].map(withPrefix);
/** `lock`, `elect`, `once` and `config render` set these for the commands that they run. */
const childVariables = ['LOCK', 'ELECTION', 'ONCE', 'FENCE', 'ATTEMPT', 'WORK', 'FILE'].map(withPrefix);
const knownVariables = new Set([...clientVariables, ...childVariables]);

/** Kubernetes sets ports and hosts for a Service named `conclave…`. Test harnesses use `CONCLAVE_TEST_…`. */
const foreignPattern = /_(?:PORT(?:_|$)|SERVICE_HOST$)|^CONCLAVE_TEST_/;

function withPrefix(name: string): string {
  return `CONCLAVE_${name}`;
}

/** Loads the server's settings only when needed, because that takes longer than most commands. */
async function isKnown(name: string): Promise<boolean> {
  if (knownVariables.has(name)) return true;
  return (await import('./commands/server-configuration.ts')).serverVariables.includes(name);
}

/**
 * Yields a warning for each variable that does not do what it seems to. These are not errors, because other programs
 * share the environment. They omit the values, which may be secrets.
 */
export async function* environmentWarnings(environment: NodeJS.ProcessEnv): AsyncGenerator<string> {
  for (const [name, value = ''] of Object.entries(environment)) {
    if (!name.startsWith('CONCLAVE_') || value === '' || foreignPattern.test(name)) continue;
    if (!(await isKnown(name))) yield `$${name} is not a variable that Conclave reads: check its spelling`;
    else if (value.endsWith('\r')) yield `$${name} ends with a carriage return: convert its file to Unix line endings`;
  }
  const { CONCLAVE_TOKEN: token = '', CONCLAVE_TOKEN_FILE: file = '' } = environment;
  if (token !== '' && file !== '') yield '$CONCLAVE_TOKEN_FILE has no effect, because $CONCLAVE_TOKEN is also set';
}
