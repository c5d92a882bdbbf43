// server-core/auth/token-options.ts: `--auth-token`, read as etcd reads it: `simple`, `jwt,sign-method=…,pub-key=…,priv-key=…,ttl=…`,
// or nothing. etcd: auth/store.go (decomposeOpts, NewTokenProvider), options.go, jwt.go. Key files come as bytes in the
// configuration, by the names that the option uses.
import type {AuthBehaviours} from './behaviours.ts';
import {parseGoDuration} from './go-duration.ts';
import type {JwtOptions} from './jwt.ts';
import {JwtTokens} from './jwt.ts';
import {isSignMethod, keysOf, rsaKeysOf} from './jwt-keys.ts';
import type {AuthEnv} from './ports.ts';
import {SimpleTokens} from './simple-token.ts';
import type {TokenProvider} from './tokens.ts';
import {NO_TOKENS} from './tokens.ts';

/** What of a member's configuration is about tokens. */
export interface TokenConfig {
  /** --auth-token; the default is `simple`. */
  readonly authToken: string;
  /** --auth-token-ttl in microseconds, of simple tokens; 0: 300 s. JWTs ignore it (#23046). */
  readonly authTokenTtlUs: number;
  /** The files that the option may name. */
  readonly files: ReadonlyMap<string, Uint8Array>;
}

/** The provider, or the error with which the member does not start. */
export type TokenProviderOutcome =
  {readonly kind: 'ok'; readonly provider: TokenProvider} | {readonly kind: 'refused'; readonly message: string};

const refused = (message: string): TokenProviderOutcome => ({kind: 'refused', message});
const INVALID_OPTIONS = 'auth: invalid auth options';
/** DefaultTTL of JWTs. */
const JWT_TTL_DEFAULT_US = 300_000_000;
const RSA_ONLY_OPTIONS: ReadonlySet<string> = new Set(['sign-method', 'pub-key', 'priv-key']);

/** The token provider of a configuration. etcd: NewTokenProvider. */
export function makeTokenProvider(env: AuthEnv, config: TokenConfig, behaviours: AuthBehaviours): TokenProviderOutcome {
  const [type, ...pairs] = config.authToken.split(',');
  const options = new Map<string, string>();
  for (const pair of pairs) {
    const [name, value, ...rest] = pair.split('=');
    if (name === undefined || value === undefined || rest.length > 0 || options.has(name))
      return refused(INVALID_OPTIONS);
    options.set(name, value);
  }
  switch (type) {
    case 'simple': {
      return {kind: 'ok', provider: new SimpleTokens(env, {ttlUs: config.authTokenTtlUs, behaviours})};
    }
    case 'jwt':
      return behaviours.hasJwtTtl
        ? makeJwt(env, options, config.files, behaviours)
        : makeRsaOnlyJwt(env, options, config.files, behaviours);
    case '':
      return behaviours.acceptsNoTokenProvider ? {kind: 'ok', provider: NO_TOKENS} : refused(INVALID_OPTIONS);
    default:
      return refused(INVALID_OPTIONS);
  }
}

/** From 3.4.0. Unknown options are ignored with a warning. */
function makeJwt(
  env: AuthEnv,
  options: ReadonlyMap<string, string>,
  files: TokenConfig['files'],
  behaviours: AuthBehaviours,
): TokenProviderOutcome {
  const ttl = options.get('ttl') ?? '';
  const ttlUs = ttl === '' ? JWT_TTL_DEFAULT_US : parseGoDuration(ttl);
  const publicKey = fileOf(options.get('pub-key'), files);
  const privateKey = fileOf(options.get('priv-key'), files);
  const method = options.get('sign-method') ?? '';
  if (ttlUs === undefined || publicKey === 'missing' || privateKey === 'missing') return refused(INVALID_OPTIONS);
  if (!isSignMethod(method)) return refused(INVALID_OPTIONS);
  if (method === 'EdDSA' && !behaviours.signsWithEdDsa) {
    return refused('unsupported signing method: *jwt.SigningMethodEd25519');
  }
  const keys = keysOf(method, {publicKey, privateKey});
  return keys.kind === 'refused' ? keys : provider(env, {method, keys, ttlUs, behaviours});
}

/** Before 3.4.0: two RSA keys, no TTL, and no unknown option. */
function makeRsaOnlyJwt(
  env: AuthEnv,
  options: ReadonlyMap<string, string>,
  files: TokenConfig['files'],
  behaviours: AuthBehaviours,
): TokenProviderOutcome {
  for (const name of options.keys()) if (!RSA_ONLY_OPTIONS.has(name)) return refused(INVALID_OPTIONS);
  const method = options.get('sign-method') ?? '';
  if (method === '') return refused(INVALID_OPTIONS);
  const [publicPath, privatePath] = [options.get('pub-key') ?? '', options.get('priv-key') ?? ''];
  const publicKey = files.get(publicPath);
  if (publicKey === undefined) return refused(`open ${publicPath}: no such file or directory`);
  const privateKey = files.get(privatePath);
  if (privateKey === undefined) return refused(`open ${privatePath}: no such file or directory`);
  const keys = rsaKeysOf({publicKey, privateKey});
  if (keys.kind === 'refused') return keys;
  return provider(env, {method, keys, ttlUs: undefined, behaviours});
}

function provider(env: AuthEnv, options: JwtOptions): TokenProviderOutcome {
  return {kind: 'ok', provider: new JwtTokens(env, options)};
}

function fileOf(path: string | undefined, files: TokenConfig['files']): Uint8Array | undefined | 'missing' {
  if (path === undefined || path === '') return undefined;
  return files.get(path) ?? 'missing';
}
