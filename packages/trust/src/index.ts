export { parsePemCertificates } from './pem.ts';
export { checkServerIdentity, trustOptions } from './tls-client.ts';
