// deployment/binaries/testing/mirror.ts: a server on loopback that has files as etcd's release scripts publish them.

import {once} from 'node:events';
import {createServer, type IncomingMessage, type ServerResponse} from 'node:http';
import type {AddressInfo} from 'node:net';
import {gzipSync} from 'node:zlib';
import {HOST} from '../../../sim/linux/processors/processors.ts';
import {sha256, tarOf} from './images.ts';

export type Served = Buffer | string | ((response: ServerResponse, request: IncomingMessage) => void);

export interface Mirror {
  readonly url: string;
  /** By the path of the request. */
  readonly files: Map<string, Served>;
  readonly requests: string[];
  /** Adds the archive with these programs, and its checksum. Returns the archive. */
  publish(release: string, programs: Readonly<Record<string, Buffer | string>>): Promise<Buffer>;
  close(): void;
}

export const archivePath = (release: string): string => `/v${release}/etcd-v${release}-linux-${HOST.ofGo}.tar.gz`;

export async function startMirror(): Promise<Mirror> {
  const files = new Map<string, Served>();
  const requests: string[] = [];
  const server = createServer((request, response) => {
    requests.push(request.url ?? '');
    const file = files.get(request.url ?? '');
    if (typeof file === 'function') file(response, request);
    else if (file === undefined) response.writeHead(404).end('Not Found');
    else response.end(file);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const publish: Mirror['publish'] = async (release, programs) => {
    const name = `etcd-v${release}-linux-${HOST.ofGo}`;
    const all = {...programs, 'README.md': 'etcd', 'Documentation/etcd': 'not the program'};
    const entries = Object.entries(all).map(([file, content]) => [`${name}/${file}`, content]);
    const archive = gzipSync(await tarOf(Object.fromEntries(entries)), {level: 1});
    files.set(archivePath(release), archive);
    const other = `${sha256('other')}  etcd-v${release}-darwin-amd64.zip`;
    files.set(`/v${release}/SHA256SUMS`, `${other}\n${sha256(archive)}  ${name}.tar.gz\n`);
    return archive;
  };
  const close = (): void => server.close().closeAllConnections();
  return {url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, files, requests, publish, close};
}
