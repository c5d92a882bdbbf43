// commands/serve/control/http-api.ts: the commands over HTTP, for tests in any language. It listens on loopback only, and rejects requests of web pages.
import {once} from 'node:events';
import type {IncomingMessage} from 'node:http';
import {createServer} from 'node:http';
import type {AddressInfo} from 'node:net';
import {InputError} from '../../../base/input-error.ts';
import type {Control} from './control.ts';

const HOST = '127.0.0.1';
const BODY_BYTES_MAX = 64 * 1024;
const USAGE = 'use GET /status, or POST /command with the JSON {"command": "kill leader"}';

type Commands = Pick<Control, 'execute' | 'status'>;
type Reply = readonly [status: number, body: object];

export interface HttpApi {
  readonly url: string;
  close(): void;
}

/** `control` is undefined until the cluster is ready. `port` 0: a free one. Throws InputError. */
export async function openHttpApi(control: () => Commands | undefined, port: number): Promise<HttpApi> {
  const server = createServer((request, response) => {
    replyTo(request, control()).then(
      ([status, body]) => {
        response.writeHead(status, {'content-type': 'application/json', 'x-content-type-options': 'nosniff'});
        response.end(`${JSON.stringify(body)}\n`);
      },
      // The client has closed its connection within the request.
      () => response.destroy(),
    );
  });
  try {
    await once(server.listen(port, HOST), 'listening');
  } catch (error) {
    const {code} = error as NodeJS.ErrnoException;
    const problem = code === 'EADDRINUSE' ? 'the port is in use' : `cannot listen there (${code})`;
    throw new InputError(`--api-port ${port}: ${problem}; choose another one, or 0 for a free one`);
  }
  // As when a process has too many open files: that costs one connection.
  server.on('error', () => undefined);
  return {
    url: `http://${HOST}:${(server.address() as AddressInfo).port}`,
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}

/**
 * Any page can make a browser send requests to loopback. Browsers then add Origin or Sec-Fetch-Site. A page that resolves its own name to
 * loopback is its own origin, but has that name in Host.
 */
const isOfPage = ({headers}: IncomingMessage): boolean =>
  headers.origin !== undefined ||
  (headers['sec-fetch-site'] ?? 'none') !== 'none' ||
  !/^(127\.0\.0\.1|localhost)(:\d+)?$/i.test(headers.host ?? '');

async function replyTo(request: IncomingMessage, control: Commands | undefined): Promise<Reply> {
  const {method, url, headers} = request;
  if (isOfPage(request))
    return [403, {error: `requests of web pages are rejected: send no Origin, and ${HOST} as Host`}];
  if (url !== '/status' && url !== '/command') return [404, {error: USAGE}];
  if (method !== (url === '/status' ? 'GET' : 'POST')) return [405, {error: USAGE}];
  if (control === undefined) return [503, {error: 'the cluster is not ready yet'}];
  if (url === '/status') return [200, control.status()];
  // A form cannot have this type, and a script of another origin needs a permission that it never gets.
  if (!/^application\/json\s*(;|$)/i.test(headers['content-type'] ?? ''))
    return [415, {error: 'send the header Content-Type: application/json'}];
  const body = await bodyOf(request);
  if (body === undefined) return [413, {error: `the body has more than ${BODY_BYTES_MAX} bytes`}];
  const command = commandIn(body);
  if (command === undefined) return [400, {error: USAGE}];
  try {
    return [200, {result: await control.execute(command), ...control.status()}];
  } catch (error) {
    return [error instanceof InputError ? 400 : 409, {error: error instanceof Error ? error.message : String(error)}];
  }
}

/** Undefined: it is too large. */
async function bodyOf(request: IncomingMessage): Promise<string | undefined> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size <= BODY_BYTES_MAX) chunks.push(chunk);
  }
  return size <= BODY_BYTES_MAX ? Buffer.concat(chunks).toString() : undefined;
}

/** A step of a case file may be an object. */
function commandIn(body: string): string | undefined {
  try {
    const {command} = JSON.parse(body) as {readonly command?: unknown};
    if (typeof command === 'string') return command;
    return command instanceof Object ? JSON.stringify(command) : undefined;
  } catch {
    return undefined;
  }
}
