// base/address.ts: addresses in URLs.

/** 'http://m1:2380/path' -> 'm1:2380'. */
export const addressOf = (url: string): string => url.replace(/^[a-z]+:\/\//, '').replace(/\/.*$/, '');

/** 'm1:2380' -> 'm1'. Without split(), because every response and connection needs it. */
export function hostOf(address: string): string {
  const end = address.indexOf(':');
  return end < 0 ? address : address.slice(0, end);
}
