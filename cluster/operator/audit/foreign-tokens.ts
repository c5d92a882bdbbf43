// cluster/operator/audit/foreign-tokens.ts: JWTs that OpenSSL has signed with the keys of cluster/token-key.ts, which protect nothing. A member that
// makes the same mistake when it signs and when it verifies accepts its own tokens, but not these. RFC 7518, section 3.

/** {"exp":4102444800,"revision":1,"username":"root"} */
const CLAIMS = 'eyJleHAiOjQxMDI0NDQ4MDAsInJldmlzaW9uIjoxLCJ1c2VybmFtZSI6InJvb3QifQ';

/** By the start of --auth-token. */
const SIGNED: Readonly<Record<string, readonly [header: string, signature: string]>> = {
  'jwt,priv-key=./hs256.key,sign-method=HS256': [
    'eyJhbGciOiJIUzI1NiIsInR5cCI6IkpXVCJ9',
    'ZTevhbABJwHTpx8GgqVbBRkkYB1kSlvVxzv-x3iCZYw',
  ],
  'jwt,priv-key=./hs256.key,sign-method=HS384': [
    'eyJhbGciOiJIUzM4NCIsInR5cCI6IkpXVCJ9',
    'YVXT3c6Ev4UlbzxN-buPyzZ3AA8G8xgGs5a5K2cBAKrp1aV_QWI_0utLsMgwYcRX',
  ],
  'jwt,priv-key=./hs256.key,sign-method=HS512': [
    'eyJhbGciOiJIUzUxMiIsInR5cCI6IkpXVCJ9',
    'lkC2eYvyBPsMRwJDlrXyiDR_B4ZqsY1Onx0H91WAm_7piFJzONT7mlUNpu5mOASS2qnsyoneEErkDkw5v9_aWg',
  ],
  'jwt,priv-key=./rsa.key,sign-method=RS256': [
    'eyJhbGciOiJSUzI1NiIsInR5cCI6IkpXVCJ9',
    'QWjKAR4QDn7gaqJppobUU1Zbvitv-03EhZ8rFr1qjWM3e5zaqQE27lvJaeDmeWj8Bk5qVlw2anDy5NgAcAjtGy4uAQNoMtHcDtVRXh8yUxgDVsZ3V6Uw1BmTdrGpxqI8gIQfwIOnSrAmwkhwtziFhJZcGnGUpcNO34TBswKjvgE',
  ],
  'jwt,priv-key=./rsa.key,sign-method=RS384': [
    'eyJhbGciOiJSUzM4NCIsInR5cCI6IkpXVCJ9',
    'tK80ZTRgoY3WzTwwMeKpfLioiQ1rPtbb_6mKeVn5knx9Wegr6ZXr9nt7T0MoS31-F_D91Xah7OdB218NGBaMCdr-Ha76hyv4J7E9VSJNJGXxSpaXA_-mqSe7MxRz2gU2M6RIrcuSN933UzpKuuq2ei20XSpV1OeunO9mdqCffYA',
  ],
  'jwt,priv-key=./rsa.key,sign-method=PS256': [
    'eyJhbGciOiJQUzI1NiIsInR5cCI6IkpXVCJ9',
    'W1eAxa8Q3OmSMqOsYe2EXfMaWjXSiv3LMjxD-2lsWIF5guXi23ERra1C0Eb7qPEd61rkVLrltvYEJAyC1BOANh0M0E9ImX40owLd_h-SSPMbaGCHZ5Vcu5QIrqo5ub1YZQmOtvyVo0RtXoXi3FStCT9GTtlafQAkTh68GU2AyVE',
  ],
  'jwt,priv-key=./rsa.key,sign-method=PS384': [
    'eyJhbGciOiJQUzM4NCIsInR5cCI6IkpXVCJ9',
    'qwjuVxkNMnHvQPVT3TrxPjwCz5Nyo7DxWI3tgCvtiMC8kMOlrdbW5QaD3ts_PfDfFTsbHEHQMJZzwZ8fuUDixscAZwdtFi3GQcYjJnjJ0hznNVPt5uAlmnViy9K6ZRYUkNo73sifvFXhhotwWfOOTJq08iFsLC_-0ZBuN8FVBaI',
  ],
  'jwt,priv-key=./ec.key,sign-method=ES256': [
    'eyJhbGciOiJFUzI1NiIsInR5cCI6IkpXVCJ9',
    'vPyM-DGpE-uBF6poB0dBVM_p0aRAiH3RzA8ln1bTMwIvehnMdQGwgQsELsCGdYO8VXYjZdb2qTWp2k_lyAZtOg',
  ],
};

/** A token of root with the first auth revision, for members with this --auth-token; undefined: there is none. */
export function foreignTokenFor(authToken: string): string | undefined {
  const [, parts] = Object.entries(SIGNED).find(([start]) => authToken.startsWith(start)) ?? [];
  return parts?.join(`.${CLAIMS}.`);
}
