// deployment/binaries/release-server.ts: reads files from the server that has etcd's releases, through the user's proxy.
// This uses undici, because Node's http.setGlobalProxyFromEnv() changes every request of the process, those of a user's case too,
// and cannot leave out the proxy for one of them.
import {BlockList, isIP} from 'node:net';
import {unescape as unescapeQuery} from 'node:querystring';
import {Agent, type Dispatcher, EnvHttpProxyAgent, request} from 'undici';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {ServerBusy} from './server-busy.ts';

/** From the notes of each release (etcd's scripts/release_notes.tpl.txt). */
const OFFICIAL = 'https://github.com/etcd-io/etcd/releases/download';
const REDIRECTS = [301, 302, 303, 307, 308];
const REDIRECT_COUNT_MAX = 10;
/** A bucket that may not be listed answers 403 for a file that it lacks. */
const MISSING = [403, 404];
const BUSY = [408, 429, 500, 502, 503, 504];

export interface RemoteFile {
  /** Undefined: the server does not say. */
  readonly size: number | undefined;
  /** Throws InputError if the download is cut off or stalls. */
  readonly chunks: AsyncIterable<Buffer>;
}

function httpUrl(text: string, base?: URL): URL | undefined {
  const url = URL.canParse(text, base?.href) ? new URL(text, base) : undefined;
  return url?.protocol === 'http:' || url?.protocol === 'https:' ? url : undefined;
}

/** Empty if there is none. As for curl, the name in lower case wins, and the scheme can be left out. */
function proxyIn(variable: string, place: string): string {
  const name = [variable.toLowerCase(), variable].find((one) => process.env[one]);
  if (name === undefined) return '';
  const text = process.env[name] ?? '';
  const url = httpUrl(text.includes('://') ? text : `http://${text}`);
  // The value is not shown, because it can contain a password.
  if (url === undefined) throw new InputError(`${place}: ${name} must be an HTTP proxy, as in http://proxy:3128`);
  return url.href;
}

const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIP(address) === 6 ? 'ipv6' : 'ipv4');

/** The entries of NO_PROXY such as 10.0.0.0/8, which curl and Go know and undici does not. */
function rangesIn(noProxy: string): BlockList {
  const ranges = new BlockList();
  for (const [, address = '', bits] of noProxy.matchAll(/([\da-f.:]+)\/(\d+)/gi))
    if (isIP(address) !== 0 && Number(bits) <= (isIP(address) === 6 ? 128 : 32))
      ranges.addSubnet(address, Number(bits), familyOf(address));
  return ranges;
}

export class ReleaseServer {
  private readonly base: URL;
  private readonly authorization: string | undefined;
  private readonly hasProxy: boolean;
  private readonly dispatcher: Dispatcher;
  private readonly direct = new Agent();
  private readonly withoutProxy: BlockList;
  private readonly place: string;
  private readonly silenceMs: number;

  /** `silenceMs`: how long the server may send nothing. Throws InputError. */
  constructor(place: string, silenceMs: number) {
    this.place = place;
    this.silenceMs = silenceMs;
    const base = httpUrl((process.env['ETCDSIM_MIRROR'] || OFFICIAL).replace(/\/*$/, '/'));
    if (base === undefined)
      throw new InputError(`${place}: ETCDSIM_MIRROR must be a URL that begins with https:// or http://`);
    const user = unescapeQuery(`${base.username}:${base.password}`);
    this.authorization = user === ':' ? undefined : `Basic ${Buffer.from(user).toString('base64')}`;
    this.base = new URL(base.origin + base.pathname);
    const [httpProxy, httpsProxy] = [proxyIn('HTTP_PROXY', place), proxyIn('HTTPS_PROXY', place)];
    this.hasProxy = httpProxy !== '' || (httpsProxy !== '' && base.protocol === 'https:');
    const noProxy = process.env['no_proxy'] || process.env['NO_PROXY'] || '';
    this.withoutProxy = rangesIn(noProxy);
    // Many proxies allow tunnels only to the port of HTTPS.
    this.dispatcher = new EnvHttpProxyAgent({httpProxy, httpsProxy, noProxy, proxyTunnel: false});
  }

  /** For messages: it contains no password. */
  urlOf(path: string): string {
    return new URL(path, this.base).href;
  }

  /** Undefined: the server has no such file. Throws InputError. */
  async open(path: string): Promise<RemoteFile | undefined> {
    const shown = this.urlOf(path);
    let url = new URL(shown);
    for (let count = 0; count <= REDIRECT_COUNT_MAX; count++) {
      const {statusCode, headers, body} = await this.get(url, shown);
      if (statusCode === 200)
        return {size: Number(headers['content-length']) || undefined, chunks: this.chunksOf(body, shown)};
      body.on('error', () => undefined).destroy();
      if (MISSING.includes(statusCode)) return undefined;
      if (BUSY.includes(statusCode))
        throw new ServerBusy(
          this.failure(`${shown} answers with HTTP status ${statusCode}`).message,
          Number(headers['retry-after']),
        );
      if (!REDIRECTS.includes(statusCode) || typeof headers['location'] !== 'string')
        throw this.failure(`${shown} answers with HTTP status ${statusCode}`);
      const next = httpUrl(headers['location'], url);
      if (next === undefined || (url.protocol === 'https:' && next.protocol !== 'https:'))
        throw this.failure(`${shown} redirects to an address without HTTPS`);
      url = next;
    }
    throw this.failure(`${shown} redirects more than ${REDIRECT_COUNT_MAX} times`);
  }

  /** For a small file. Throws InputError. */
  async has(path: string): Promise<boolean> {
    const remote = await this.open(path);
    for await (const _ of remote?.chunks ?? []) break;
    return remote !== undefined;
  }

  async close(): Promise<void> {
    await Promise.all([this.dispatcher.destroy(), this.direct.destroy()]);
  }

  private async get(url: URL, shown: string): Promise<Dispatcher.ResponseData> {
    const {authorization, silenceMs} = this;
    const host = url.hostname.replace(/^\[|\]$/g, '');
    const dispatcher =
      isIP(host) !== 0 && this.withoutProxy.check(host, familyOf(host)) ? this.direct : this.dispatcher;
    // The password of a mirror must not follow a redirect to another host.
    const user = authorization !== undefined && url.origin === this.base.origin ? {authorization} : {};
    const headers = {'user-agent': 'etcdsim', ...user};
    let timer: NodeJS.Timeout | undefined;
    // undici's own timeouts do not cover a proxy that never opens its tunnel.
    const silence = new Promise<never>((_, reject) => {
      timer = setTimeout(() => reject(new Error(`no answer for ${silenceMs / 1000} s`)), silenceMs);
    });
    try {
      return await Promise.race([request(url, {dispatcher, headers, bodyTimeout: silenceMs}), silence]);
    } catch (error) {
      const {message, code = ''} = error as NodeJS.ErrnoException;
      const problem = `cannot reach ${shown} (${printable(message || code)})`;
      if (/^(?:ECONNRESET|UND_ERR_SOCKET)$/.test(code)) throw new ServerBusy(this.failure(problem).message);
      if (!/CERT|SIGNATURE/.test(code)) throw this.failure(problem);
      throw new InputError(`${this.place}: ${problem}; NODE_EXTRA_CA_CERTS names a file with further certificates`);
    } finally {
      clearTimeout(timer);
    }
  }

  private async *chunksOf(body: AsyncIterable<Buffer>, shown: string): AsyncGenerator<Buffer> {
    try {
      yield* body;
    } catch (error) {
      const isStalled = (error as NodeJS.ErrnoException).code === 'UND_ERR_BODY_TIMEOUT';
      const problem = isStalled ? `has stalled for ${this.silenceMs / 1000} s` : 'was cut off';
      const message = `${this.place}: the download of ${shown} ${problem}; try again`;
      throw isStalled ? new InputError(message) : new ServerBusy(message);
    }
  }

  private failure(problem: string): InputError {
    const check = this.hasProxy ? 'the network and the proxy in HTTPS_PROXY or HTTP_PROXY' : 'the network';
    return new InputError(
      `${this.place}: ${problem}; check ${check}, name a mirror in ETCDSIM_MIRROR, or give the path of an archive`,
    );
  }
}
