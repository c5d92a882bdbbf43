// cluster/setup/token-key.ts: the keys that members sign JWTs with, where a run or a comparison draws them. They protect nothing.

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

const SECRET = 'the key of a comparison, which protects nothing';

/** 1024 bits are enough for SHA-384, and a signature takes a millisecond. */
const RSA = `-----BEGIN PRIVATE KEY-----
MIICdgIBADANBgkqhkiG9w0BAQEFAASCAmAwggJcAgEAAoGBANdl0aUTtVr1ofpp
5v0WJ5gOkHtPJN5wWGEHzbAHJ89AVqAtj8VZK2MwNYSAb3z7Q87SO7D+PRdHWkiJ
GKxUXDgAbOKflnkrQRpbY9sFSkhnrqIocLdLgWfcfg7OtK9+PW5glPvHfW8N16uC
Kq50fIpeEPZarQ4Qx8OI0YAeP0RFAgMBAAECgYB9xhqQhd2T63JVwpj6l4EvLPH4
ztH8gSVaIzBb5RG91xe+GFynI9ZN6MyXPlfbZuzFS8VHKG2LtkJlsIgTuH7Psk8J
wi5pQvEGKjRwlnvokTfcW0/b6u56frWOxlQfELNeMktdSFiAYAEpyZMVay94HAfz
HiwgcsrL2gKoTuShgQJBAO1hme1u+H02EcGtnO4TzaOlkMB2WRDGehRxxoF3qVcn
8qXM5IcG2dLXpwrrhWRlJiJHXpME1bmzOfzqx3LqWzkCQQDoSs79Sp0dgRyzixbD
Pag/eF+ZuIwFhJlnSdFA1GpHLZLPq29lkMZbIH2OoMGEufR+JgXgp50lsFXRDjp3
ENVtAkEAuRIqJzIoa75285A+1GL+JYMUqujaIbkMPtpBkHjRvtC3XkqzNQ7DTp2x
b1MWSaKOq5UHCApx8vjn0ebdnxtWCQJAdmxk+CaI0NjYzAO1uBV/59OzUUgPQmTm
XAz6/AUOpXjrZqnsoafcJ+r5d7Qm1EaFCabSykRJTkSGi4yoa7kORQJAZIspfo/X
281QcZudhxOnW12QQx1GDoqgA1HtOBUqM0cDBS8qpWmhBUJDp2S8M3imGmJDUOIV
7xn4Fr249h++/w==
-----END PRIVATE KEY-----
`;

/** On the curve P-256. */
const EC = `-----BEGIN PRIVATE KEY-----
MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgg/4aVBArOzcHrOv7
Jtenh5F41mEmkl5/da1ZGFwEaIChRANCAAS+IzfkyvUUPvMPg8MI9AQXLdos9Iyb
OUAFkeQQ3kEZ3aoEs5Y//MDN5tcyBWJbovuatCSPrtFohAZUq6mw+w93
-----END PRIVATE KEY-----
`;

/** The same keys as `openssl genrsa` and `openssl ecparam -genkey` write them: PKCS #1 and SEC 1. */
const RSA_PKCS1 = `-----BEGIN RSA PRIVATE KEY-----
MIICXAIBAAKBgQDXZdGlE7Va9aH6aeb9FieYDpB7TyTecFhhB82wByfPQFagLY/F
WStjMDWEgG98+0PO0juw/j0XR1pIiRisVFw4AGzin5Z5K0EaW2PbBUpIZ66iKHC3
S4Fn3H4OzrSvfj1uYJT7x31vDdergiqudHyKXhD2Wq0OEMfDiNGAHj9ERQIDAQAB
AoGAfcYakIXdk+tyVcKY+peBLyzx+M7R/IElWiMwW+URvdcXvhhcpyPWTejMlz5X
22bsxUvFRyhti7ZCZbCIE7h+z7JPCcIuaULxBio0cJZ76JE33FtP2+ruen61jsZU
HxCzXjJLXUhYgGABKcmTFWsveBwH8x4sIHLKy9oCqE7koYECQQDtYZntbvh9NhHB
rZzuE82jpZDAdlkQxnoUccaBd6lXJ/KlzOSHBtnS16cK64VkZSYiR16TBNW5szn8
6sdy6ls5AkEA6ErO/UqdHYEcs4sWwz2oP3hfmbiMBYSZZ0nRQNRqRy2Sz6tvZZDG
WyB9jqDBhLn0fiYF4KedJbBV0Q46dxDVbQJBALkSKicyKGu+dvOQPtRi/iWDFKro
2iG5DD7aQZB40b7Qt15KszUOw06dsW9TFkmijquVBwgKcfL459Hm3Z8bVgkCQHZs
ZPgmiNDY2MwDtbgVf+fTs1FID0Jk5lwM+vwFDqV462ap7KGn3Cfq+Xe0JtRGhQmm
0spESU5EhouMqGu5DkUCQGSLKX6P19vNUHGbnYcTp1tdkEMdRg6KoANR7TgVKjNH
AwUvKqVpoQVCQ6dkvDN4phpiQ1DiFe8Z+Ba9uPYfvv8=
-----END RSA PRIVATE KEY-----
`;
const EC_SEC1 = `-----BEGIN EC PRIVATE KEY-----
MHcCAQEEIIP+GlQQKzs3B6zr+ybXp4eReNZhJpJef3WtWRhcBGiAoAoGCCqGSM49
AwEHoUQDQgAEviM35Mr1FD7zD4PDCPQEFy3aLPSMmzlABZHkEN5BGd2qBLOWP/zA
zebXMgViW6L7mrQkj67RaIQGVKupsPsPdw==
-----END EC PRIVATE KEY-----
`;

const ED = `-----BEGIN PRIVATE KEY-----
MC4CAQAwBQYDK2VwBCIEINnrRZf2eMP4omuN+1x2m3FOlWNmZ9R4RVjfIfKHczal
-----END PRIVATE KEY-----
`;

const RSA_PUBLIC = `-----BEGIN PUBLIC KEY-----
MIGfMA0GCSqGSIb3DQEBAQUAA4GNADCBiQKBgQDXZdGlE7Va9aH6aeb9FieYDpB7
TyTecFhhB82wByfPQFagLY/FWStjMDWEgG98+0PO0juw/j0XR1pIiRisVFw4AGzi
n5Z5K0EaW2PbBUpIZ66iKHC3S4Fn3H4OzrSvfj1uYJT7x31vDdergiqudHyKXhD2
Wq0OEMfDiNGAHj9ERQIDAQAB
-----END PUBLIC KEY-----
`;
const EC_PUBLIC = `-----BEGIN PUBLIC KEY-----
MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEviM35Mr1FD7zD4PDCPQEFy3aLPSM
mzlABZHkEN5BGd2qBLOWP/zAzebXMgViW6L7mrQkj67RaIQGVKupsPsPdw==
-----END PUBLIC KEY-----
`;
const ED_PUBLIC = `-----BEGIN PUBLIC KEY-----
MCowBQYDK2VwAyEAXi7mpjEc+jkc/I8aqVVkL9ccK1zJvEzXsX+aNzMC+Vw=
-----END PUBLIC KEY-----
`;

/** The keys by their paths, which are relative to the folder in which the members run. */
export const KEY_FILES: ReadonlyMap<string, Uint8Array> = new Map([
  ['./hs256.key', bytes(SECRET)],
  ['./rsa.key', bytes(RSA)],
  ['./ec.key', bytes(EC)],
  ['./rsa.pem', bytes(RSA_PKCS1)],
  ['./rsa.pub', bytes(RSA_PUBLIC)],
  ['./ec.pem', bytes(EC_SEC1)],
  ['./ec.pub', bytes(EC_PUBLIC)],
  ['./ed.pem', bytes(ED)],
  ['./ed.pub', bytes(ED_PUBLIC)],
]);

const jwtFlag = (path: string, method: string): string => `jwt,priv-key=${path},sign-method=${method},ttl=5m`;

/** The value of --auth-token; 3.4 and newer. */
export const JWT_FLAG = jwtFlag('./hs256.key', 'HS256');

/** The same with other methods. To check an elliptic signature takes a millisecond of computing time for every request. */
export const JWT_FLAGS: readonly string[] = [
  ...['HS384', 'HS512'].map((method) => jwtFlag('./hs256.key', method)),
  ...['RS256', 'RS384', 'PS256', 'PS384'].map((method) => jwtFlag('./rsa.key', method)),
  jwtFlag('./ec.key', 'ES256'),
];

const pairFlag = (name: string, method: string): string =>
  `jwt,pub-key=./${name}.pub,priv-key=./${name}.pem,sign-method=${method}`;

/** Values of --auth-token with both keys, as in etcd's documentation, and without a TTL. `ed` needs 3.6. */
export const JWT_PAIR_FLAGS = {
  rsa: pairFlag('rsa', 'RS256'),
  ec: pairFlag('ec', 'ES256'),
  ed: pairFlag('ed', 'EdDSA'),
} as const;

/** A path that begins like this is one of KEY_FILES, and on no disk. */
export const OWN_KEY = 'etcdsim:';

/** A value of --auth-token with keys of the same family in place of the user's. The other options stay. */
export function withOwnKeys(flag: string): string {
  const [kind, ...options] = flag.split(',');
  const method = options.find((one) => one.startsWith('sign-method='))?.slice('sign-method='.length) ?? '';
  const {rsa, ec, ed} = JWT_PAIR_FLAGS;
  const own = {HS: 'jwt,priv-key=./hs256.key,sign-method=HS256', RS: rsa, PS: rsa, ES: ec, Ed: ed}[method.slice(0, 2)];
  if (kind !== 'jwt' || own === undefined) return flag;
  const others = options.filter((one) => !/^(sign-method|priv-key|pub-key)=/.test(one));
  return [own.replaceAll('-key=', `-key=${OWN_KEY}`), ...others].join();
}

/** Signed with the key of JWT_FLAG, as another service could do. Its only claim is an expiry in 2096. */
export const NAMELESS_JWT =
  'eyJhbGciOiJIUzI1NiIsInR5cCI6IkpXVCJ9.eyJleHAiOjQwMDAwMDAwMDB9.UjAWd7wLceY12VWnX6pZ8XQB-UAo1uqe3FFuOdY4UHk';
