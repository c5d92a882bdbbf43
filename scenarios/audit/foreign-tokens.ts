// scenarios/audit/foreign-tokens.ts: JWTs that OpenSSL has signed with the keys of cluster/setup/token-key.ts, which protect nothing. A member that
// makes the same mistake when it signs and when it verifies accepts its own tokens, but not these. RFC 7518, section 3.
import {KEY_FILES} from '../../cluster/setup/token-key.ts';

/** {"exp":4102444800,"revision":1,"username":"root"} */
const CLAIMS = 'eyJleHAiOjQxMDI0NDQ4MDAsInJldmlzaW9uIjoxLCJ1c2VybmFtZSI6InJvb3QifQ';

/** By method; each kind of method has one key. */
const SIGNED: Readonly<Record<string, readonly [header: string, signature: string]>> = {
  HS256: ['eyJhbGciOiJIUzI1NiIsInR5cCI6IkpXVCJ9', 'ZTevhbABJwHTpx8GgqVbBRkkYB1kSlvVxzv-x3iCZYw'],
  HS384: ['eyJhbGciOiJIUzM4NCIsInR5cCI6IkpXVCJ9', 'YVXT3c6Ev4UlbzxN-buPyzZ3AA8G8xgGs5a5K2cBAKrp1aV_QWI_0utLsMgwYcRX'],
  HS512: [
    'eyJhbGciOiJIUzUxMiIsInR5cCI6IkpXVCJ9',
    'lkC2eYvyBPsMRwJDlrXyiDR_B4ZqsY1Onx0H91WAm_7piFJzONT7mlUNpu5mOASS2qnsyoneEErkDkw5v9_aWg',
  ],
  RS256: [
    'eyJhbGciOiJSUzI1NiIsInR5cCI6IkpXVCJ9',
    'QWjKAR4QDn7gaqJppobUU1Zbvitv-03EhZ8rFr1qjWM3e5zaqQE27lvJaeDmeWj8Bk5qVlw2anDy5NgAcAjtGy4uAQNoMtHcDtVRXh8yUxgDVsZ3V6Uw1BmTdrGpxqI8gIQfwIOnSrAmwkhwtziFhJZcGnGUpcNO34TBswKjvgE',
  ],
  RS384: [
    'eyJhbGciOiJSUzM4NCIsInR5cCI6IkpXVCJ9',
    'tK80ZTRgoY3WzTwwMeKpfLioiQ1rPtbb_6mKeVn5knx9Wegr6ZXr9nt7T0MoS31-F_D91Xah7OdB218NGBaMCdr-Ha76hyv4J7E9VSJNJGXxSpaXA_-mqSe7MxRz2gU2M6RIrcuSN933UzpKuuq2ei20XSpV1OeunO9mdqCffYA',
  ],
  PS256: [
    'eyJhbGciOiJQUzI1NiIsInR5cCI6IkpXVCJ9',
    'W1eAxa8Q3OmSMqOsYe2EXfMaWjXSiv3LMjxD-2lsWIF5guXi23ERra1C0Eb7qPEd61rkVLrltvYEJAyC1BOANh0M0E9ImX40owLd_h-SSPMbaGCHZ5Vcu5QIrqo5ub1YZQmOtvyVo0RtXoXi3FStCT9GTtlafQAkTh68GU2AyVE',
  ],
  PS384: [
    'eyJhbGciOiJQUzM4NCIsInR5cCI6IkpXVCJ9',
    'qwjuVxkNMnHvQPVT3TrxPjwCz5Nyo7DxWI3tgCvtiMC8kMOlrdbW5QaD3ts_PfDfFTsbHEHQMJZzwZ8fuUDixscAZwdtFi3GQcYjJnjJ0hznNVPt5uAlmnViy9K6ZRYUkNo73sifvFXhhotwWfOOTJq08iFsLC_-0ZBuN8FVBaI',
  ],
  ES256: [
    'eyJhbGciOiJFUzI1NiIsInR5cCI6IkpXVCJ9',
    'vPyM-DGpE-uBF6poB0dBVM_p0aRAiH3RzA8ln1bTMwIvehnMdQGwgQsELsCGdYO8VXYjZdb2qTWp2k_lyAZtOg',
  ],
  EdDSA: [
    'eyJhbGciOiJFZERTQSIsInR5cCI6IkpXVCJ9',
    'rAsTzomuO7tOhJKBQh4XK4lGt80HAmokalZatzT_5uBvo-XqES3f5kZGHse9dt7FSkMQXqkgTIJlSYo1Mq2nBg',
  ],
};

/** A token of root with the first auth revision, for members with this --auth-token; undefined: there is none. */
export function foreignTokenFor(authToken: string): string | undefined {
  const [, path = '', method = ''] = /priv-key=([^,]*),sign-method=(\w+)/.exec(authToken) ?? [];
  if (!KEY_FILES.has(path)) return undefined;
  return SIGNED[method]?.join(`.${CLAIMS}.`);
}
