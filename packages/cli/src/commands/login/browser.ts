// Sends the user's browser to the provider, and receives its redirect on a loopback port (RFC 8252).
import { spawn } from 'node:child_process';
import { on, once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { finished } from 'node:stream/promises';
import { beginSignIn, finishSignIn, type Login, type Provider } from '@conclave/admin-tasks/sign-in';
import { formatDuration, messageOf } from '@conclave/formats';
import { AccessDenied } from '../../exit.ts';
import { printError } from '../../output.ts';

interface BrowserFlags {
  readonly callbackPort: number;
  readonly noBrowser: boolean;
}

const maxWaitMs = 600_000;

export async function signInWithBrowser(provider: Provider, { callbackPort, noBrowser }: BrowserFlags): Promise<Login> {
  // A hostile issuer can pass the browser on to the real one. A shared path would give it the code (RFC 8252 §8.10).
  const path = `/callback/${new URL(provider.issuer).hostname}`;
  const redirectUri = `http://127.0.0.1:${callbackPort}${path}`;
  const server = createServer();
  await once(server.listen(callbackPort, '127.0.0.1'), 'listening').catch((error: unknown) => {
    throw new Error(`cannot receive the redirect: ${messageOf(error)}. Is another \`conclave login\` running?`);
  });
  const signal = AbortSignal.timeout(maxWaitMs);
  const requests = on(server, 'request', { signal }) as AsyncIterable<[IncomingMessage, ServerResponse]>;
  try {
    let attempt = await beginSignIn(provider, redirectUri);
    let mayAskAgain = provider.scope.split(' ').includes('offline_access');
    printError(`To sign in, open ${attempt.url}`);
    if (!noBrowser) openBrowser(attempt.url);
    for await (const [request, response] of requests) {
      const query = new URLSearchParams(request.url?.replace(/^[^?]*/, ''));
      // Any web page can send a request to this port, and must not end the wait.
      if (request.url?.startsWith(`${path}?`) !== true || query.get('state') !== attempt.state) {
        void reply(response, 400, 'This is not the sign-in that conclave is waiting for.');
        continue;
      }
      const login = await finishSignIn(attempt, query).catch(async (error: unknown) => {
        await reply(response, 403, `Conclave ${messageOf(error)}`);
        throw new AccessDenied(messageOf(error));
      });
      if (login.refreshToken !== null || !mayAskAgain) {
        await reply(response, 200, 'You can close this tab and return to your terminal.');
        return login;
      }
      // OpenID Connect Core §11 lets a provider ignore `offline_access` without `prompt=consent`. That is not the
      // first choice, because Entra ID then asks for an admin's approval.
      mayAskAgain = false;
      attempt = await beginSignIn(provider, redirectUri, 'consent');
      response.writeHead(303, { location: attempt.url }).end();
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    server.close().closeAllConnections();
  }
  throw new Error(`the browser did not return to ${redirectUri} within ${formatDuration(maxWaitMs)}`);
}

async function reply(response: ServerResponse, status: number, text: string): Promise<void> {
  response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8', 'x-content-type-options': 'nosniff' });
  // The user may have closed the tab.
  await finished(response.end(`${text}\n`)).catch(() => {});
}

const openers: Partial<Record<NodeJS.Platform, readonly string[]>> = {
  darwin: ['open'],
  win32: ['rundll32', 'url.dll,FileProtocolHandler'],
};

/** Ignores a failure, because the URL has been printed. */
function openBrowser(url: string): void {
  const [program = 'xdg-open', ...flags] = openers[process.platform] ?? [];
  spawn(program, [...flags, url], { stdio: 'ignore', detached: true })
    .on('error', () => {})
    .unref();
}
