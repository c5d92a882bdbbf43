// commands/serve/session/signing-keys.ts: keeps the user's keys for JWTs out of the simulation, and so out of journals and records.
// Members run with etcdsim's own keys of the same family. Each token is signed again where it crosses the border: clients see only tokens of the
// user's key, and members see one of their own exactly if the client's was valid. A replay needs no key, and holds no token that the user's key signed.
import {randomInt} from 'node:crypto';
import {readFileSync} from 'node:fs';
import {resolve} from 'node:path';
import {explained} from '../../../base/host/file-failure.ts';
import {InputError} from '../../../base/input-error.ts';
import {Random} from '../../../base/random.ts';
import type {OutsideInput, OutsideOutput} from '../../../cluster/clients/outside/inputs.ts';
import {KEY_FILES, OWN_KEY, withOwnKeys} from '../../../cluster/setup/token-key.ts';
import {isSignMethod, type JwtKeys, keysOf, type SignMethod} from '../../../server-core/auth/jwt-keys.ts';
import {signJwt, verifyJwt} from '../../../server-core/auth/jwt-signing.ts';

const JWT = /([\w-]+)\.([\w-]+)\.([\w-]+)$/;
const TOKEN_IN_JSON = /(?<="token":\s*")[^"]+/;
const KNOWN_MAX = 1_000;

interface Signer {
  readonly method: SignMethod;
  readonly keys: JwtKeys;
}

const optionOf = (flag: string, name: string): string | undefined =>
  flag
    .split(',')
    .find((one) => one.startsWith(`${name}=`))
    ?.slice(name.length + 1) || undefined;

/** Throws InputError. */
function signerOf(flag: string, directory: string): Signer {
  const method = optionOf(flag, 'sign-method') ?? '';
  if (!isSignMethod(method))
    throw new InputError(`--auth-token: sign-method=${method} is no method of JWTs, as RS256 is`);
  const read = (name: string): Uint8Array | undefined => {
    const path = optionOf(flag, name);
    if (path === undefined) return undefined;
    if (path.startsWith(OWN_KEY)) return KEY_FILES.get(path.slice(OWN_KEY.length));
    return explained(`--auth-token: ${path}`, 'read', () => new Uint8Array(readFileSync(resolve(directory, path))));
  };
  const keys = keysOf(method, {publicKey: read('pub-key'), privateKey: read('priv-key')});
  if (keys.kind === 'refused') throw new InputError(`--auth-token: ${keys.message}`);
  return {method, keys};
}

/** The border of the members with one value of --auth-token. */
class TokenBorder {
  /** What the members get in place of that value. */
  readonly flag: string;
  private readonly user: Signer;
  private readonly own: Signer;
  private readonly random = Random.fromSeed(randomInt(2 ** 32));
  /** Clients send the same token with every call. */
  private readonly known = new Map<string, string>();

  constructor(flag: string, directory: string) {
    this.user = signerOf(flag, directory);
    const ownFlag = withOwnKeys(flag);
    this.own = signerOf(ownFlag, directory);
    const signs = optionOf(flag, 'priv-key') !== undefined;
    this.flag = signs ? ownFlag : ownFlag.replace(/,priv-key=[^,]*/, '');
    if (signs) this.signed(this.user, '');
  }

  inward(text: string): string {
    const {known} = this;
    if (known.size === KNOWN_MAX) known.clear();
    return known.getOrInsertComputed(text, () =>
      text.replace(JWT, (_all, head: string, claims: string, signature: string) =>
        // The keys of etcdsim are public, so an invalid token loses its signature.
        this.isValid(head, claims, signature) ? this.signed(this.own, claims) : `${head}.${claims}.`,
      ),
    );
  }

  outward = (token: string): string =>
    token.replace(JWT, (_all, _head, claims: string) => this.signed(this.user, claims));

  private isValid(head: string, claims: string, signature: string): boolean {
    const {method, keys} = this.user;
    try {
      const {alg} = JSON.parse(Buffer.from(head, 'base64url').toString()) as {readonly alg?: unknown};
      return (
        alg === method && verifyJwt(method, keys, Buffer.from(`${head}.${claims}`), Buffer.from(signature, 'base64url'))
      );
    } catch {
      return false;
    }
  }

  private signed({method, keys}: Signer, claims: string): string {
    const text = `${Buffer.from(JSON.stringify({alg: method, typ: 'JWT'})).toString('base64url')}.${claims}`;
    const signature = signJwt(method, keys, Buffer.from(text), this.random);
    if (typeof signature === 'string')
      throw new InputError(`--auth-token: the key does not fit ${method}: ${signature}`);
    return `${text}.${Buffer.from(signature).toString('base64url')}`;
  }
}

export class SigningKeys {
  private readonly directory: string;
  private readonly ofMember = new Map<string, TokenBorder | undefined>();
  private readonly ofConnection = new Map<number, TokenBorder>();

  /** `directory`: of relative paths. */
  constructor(directory: string) {
    this.directory = directory;
  }

  /** A member starts with this value of --auth-token; returns the one that it gets. Throws InputError. */
  started(member: string, flag: string | undefined): string | undefined {
    const border = flag?.split(',')[0] === 'jwt' ? new TokenBorder(flag, this.directory) : undefined;
    this.ofMember.set(member, border);
    return border?.flag ?? flag;
  }

  inward(input: OutsideInput): OutsideInput {
    const border = input.t === 'connect' ? this.ofMember.get(input.member) : this.ofConnection.get(input.c);
    if (border === undefined) return input;
    if (input.t === 'connect') this.ofConnection.set(input.c, border);
    if ((input.t === 'call' || input.t === 'open') && input.metadata?.token !== undefined)
      return {...input, metadata: {...input.metadata, token: border.inward(input.metadata.token)}};
    if (input.t !== 'http') return input;
    // The gateway takes a token from several headers.
    const headers = Object.entries(input.headers).map(([name, text]) => [
      name,
      /authorization|token|protocol/i.test(name) ? border.inward(text) : text,
    ]);
    return {...input, headers: Object.fromEntries(headers)};
  }

  outward(output: OutsideOutput): OutsideOutput {
    const border = output.kind === 'frame' ? this.ofConnection.get(output.c) : undefined;
    if (output.kind !== 'frame' || border === undefined) return output;
    const {payload} = output;
    if (payload.kind === 'closed') this.ofConnection.delete(output.c);
    if (payload.kind === 'reply' && 'token' in payload.response) {
      const response = {...payload.response, token: border.outward(String(payload.response.token))};
      return {...output, payload: {...payload, response}};
    }
    if (payload.kind !== 'http-reply' || !payload.body.startsWith('{"header"')) return output;
    return {...output, payload: {...payload, body: payload.body.replace(TOKEN_IN_JSON, border.outward)}};
  }
}
