import { createHash, createHmac } from 'node:crypto';
import type { Environment } from '@conclave/member';

export const hash: Environment['hash'] = (bytes) => createHash('sha256').update(bytes).digest();

export const hmac: Environment['hmac'] = (secret, message) => createHmac('sha256', secret).update(message).digest();
