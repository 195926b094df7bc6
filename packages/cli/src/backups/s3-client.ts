// The AWS SDK for JavaScript reads fewer settings than the AWS command line, and some of them differently. Users try
// their settings with the command line, so this module follows it.

import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { Agent } from 'node:http';
import { text } from 'node:stream/consumers';
import { S3Client, type S3ClientConfig } from '@aws-sdk/client-s3';
import { trustOptions } from '@conclave/files/certificates';
import { pemFile } from '@conclave/files/input';
import { ProxyAgent } from '@conclave/server/proxy-agent';
import { loadSharedConfigFiles, NODE_REGION_CONFIG_OPTIONS } from '@smithy/core/config';
import { parseCaFile } from '../client.ts';
import { UsageError } from '../exit.ts';
import { readFlagFile } from '../input.ts';

/** The settings of a profile. A nested one has a name such as `s3.addressing_style`. */
type Profile = Readonly<Record<string, string | undefined>>;

const { env } = process;

export async function createClient(timeoutMs: number): Promise<S3Client> {
  // The SDK warns that its future versions need a newer Node.js. That is irrelevant here, because it is bundled.
  env['AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED'] = 'true';
  const profile = await readProfile();
  const isOtherStore = Boolean(env['AWS_ENDPOINT_URL_S3'] || env['AWS_ENDPOINT_URL'] || profile['endpoint_url']);
  const style = profile['s3.addressing_style'];
  // Some other stores reject the SDK's checksums.
  const usesMd5 = isOtherStore && !(env['AWS_REQUEST_CHECKSUM_CALCULATION'] || profile['request_checksum_calculation']);
  const requestHandler = configureConnections(profile, timeoutMs);
  let region = env['AWS_REGION'] || env['AWS_DEFAULT_REGION'] || profile['region'] || (await guessRegion(isOtherStore));
  const config = {
    ...readAccessKey(),
    region: async () => region,
    followRegionRedirects: true,
    // Other stores rarely have a host name for each bucket.
    forcePathStyle: style === 'path' || (isOtherStore && style !== 'virtual'),
    useAccelerateEndpoint: profile['s3.use_accelerate_endpoint'] === 'true',
    ...(profile['s3.use_dualstack_endpoint'] === 'true' && { useDualstackEndpoint: true }),
    ...(usesMd5 && { requestChecksumCalculation: 'WHEN_REQUIRED' as const }),
    responseChecksumValidation: 'WHEN_REQUIRED' as const,
    requestHandler,
    // For the client that fetches credentials from IAM Identity Center.
    clientConfig: { requestHandler },
  };
  const client = new S3Client(config);
  if (usesMd5) addContentMd5(client);
  followNamedRegion(client, (named) => (region = named));
  trimResponses(client);
  return client;
}

async function readProfile(): Promise<Profile> {
  const name = env['AWS_PROFILE'] || env['AWS_DEFAULT_PROFILE'] || 'default';
  // This also refreshes the SDK's cache, so that a schedule notices when credentials are replaced.
  const { configFile, credentialsFile } = await loadSharedConfigFiles({ ignoreCache: true });
  if (name !== 'default') {
    // The SDK would go on to the machine's role, and to AWS instead of the profile's store.
    if (!(name in configFile || name in credentialsFile)) throw new UsageError(`there is no AWS profile named ${name}`);
    env['AWS_PROFILE'] = name;
  }
  const profile: Profile = { ...configFile[name], ...credentialsFile[name] };
  const endpoint = configFile[`services.${profile['services']}`]?.['s3.endpoint_url'];
  return { ...profile, endpoint_url: endpoint ?? profile['endpoint_url'] };
}

/** The SDK would ignore these variables if a profile is named. */
function readAccessKey(): Pick<S3ClientConfig, 'credentials'> {
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey, AWS_SESSION_TOKEN: token } = env;
  if (!accessKeyId || !secretAccessKey) return {};
  return { credentials: { accessKeyId, secretAccessKey, ...(token && { sessionToken: token }) } };
}

/** Returns the region of this EC2 instance, or `us-east-1`, from where AWS redirects to the bucket's region. */
async function guessRegion(isOtherStore: boolean): Promise<string> {
  const ofInstance = NODE_REGION_CONFIG_OPTIONS.default as () => Promise<string>;
  return (isOtherStore ? null : await ofInstance().catch(() => null)) ?? 'us-east-1';
}

function configureConnections(profile: Profile, timeoutMs: number): NonNullable<S3ClientConfig['requestHandler']> {
  const bundle = env['AWS_CA_BUNDLE'] || profile['ca_bundle'] || env['REQUESTS_CA_BUNDLE'];
  const trust = bundle ? trustOptions(readAuthorities(bundle)) : null;
  // Only the SDK's own agent waits for `100 Continue`, which saves sending a large body to the wrong region.
  const needsAgent = trust !== null || Boolean(env['HTTPS_PROXY'] || env['https_proxy']);
  const proxy = env['http_proxy'] || env['HTTP_PROXY'];
  const proxyEnv = {
    HTTP_PROXY: proxy?.replace(/^(?!\w+:\/\/)/, 'http://'),
    NO_PROXY: env['no_proxy'] || env['NO_PROXY'],
  };
  const proxied = { keepAlive: true, proxyEnv };
  return {
    connectionTimeout: timeoutMs,
    socketTimeout: timeoutMs,
    // Given mere options, the SDK would send a large body through an agent of its own, which has no proxy.
    httpAgent: proxy ? new Agent(proxied) : { keepAlive: true },
    ...(needsAgent && { httpsAgent: new ProxyAgent({ ...trust, keepAlive: true, timeout: timeoutMs }) }),
  };
}

/** A bundle replaces the CAs of Node.js. Many machines set one for all programs, and it must not void the extra CAs. */
function readAuthorities(bundle: string): string {
  const extra = env['NODE_EXTRA_CA_CERTS'];
  const extraCas = extra && existsSync(extra) ? readFlagFile('$NODE_EXTRA_CA_CERTS', extra, pemFile) : '';
  return `${parseCaFile('the CA bundle for AWS', bundle)}\n${extraCas}`;
}

/** A bucket with Object Lock demands a checksum, and every store knows this one. */
function addContentMd5(client: S3Client): void {
  client.middlewareStack.add(
    (next) => async (args) => {
      const { body, headers } = args.request as { readonly body: unknown; readonly headers: Record<string, string> };
      if (body instanceof Uint8Array) headers['content-md5'] = createHash('md5').update(body).digest('base64');
      return next(args);
    },
    { step: 'build' },
  );
}

/** MinIO and Scaleway name their region in this error. The SDK follows only a redirect. */
function followNamedRegion(client: S3Client, setRegion: (region: string) => void): void {
  client.middlewareStack.add(
    (send) => async (args) =>
      send(args).catch(async (error: Error & { readonly Region?: string }) => {
        if (error.name !== 'AuthorizationHeaderMalformed' || !error.Region) throw error;
        setRegion(error.Region);
        return send(args);
      }),
    { step: 'initialize' },
  );
}

/** A response with the status 200 can hold an error. The SDK finds it only if nothing follows its closing tag. */
function trimResponses(client: S3Client): void {
  client.middlewareStack.add(
    (next, { commandName }) =>
      async (args) => {
        const result = await next(args);
        if (commandName === 'GetObjectCommand') return result;
        const response = result.response as { body: AsyncIterable<Uint8Array> | Uint8Array };
        response.body = Buffer.from((await text(response.body as AsyncIterable<Uint8Array>)).trimEnd());
        return result;
      },
    { step: 'deserialize', priority: 'low' },
  );
}
