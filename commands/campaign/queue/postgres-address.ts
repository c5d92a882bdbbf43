// commands/campaign/queue/postgres-address.ts: the URL of a queue. Guarantee: its password goes to the database only.
// It is removed from the arguments before any command reads them, so no message, file or printed command can have it.

import {InputError} from '../../../base/input-error.ts';

export interface Address {
  /** Without the password, for messages and commands. */
  readonly shown: string;
  /** As the user gave it. A function, so that no dump of an object has it. */
  readonly secret: () => string;
}

const SCHEME = /postgres(?:ql)?:\/\//i;
/** What postgres-tls.ts reads, except for sslpassword. The last two are those of the package pg. */
export const TLS_PARAMETERS = [
  'sslmode',
  'sslrootcert',
  'sslcrl',
  'sslcert',
  'sslkey',
  'sslnegotiation',
  'ssl',
  'uselibpqcompat',
];
/** Only these are shown: after a password with an `&`, any other parameter could be its rest. */
const PUBLIC_PARAMETERS = ['host', 'port', 'user', 'application_name', 'options', ...TLS_PARAMETERS];
/** In an address that cannot be read, any part could be the password. */
const UNREADABLE = '(hidden)';

/** What the user gave, by what has replaced it in the arguments. */
const originals = new Map<string, string>();

/**
 * The arguments without passwords: in the value of --queue, and in such a URL at a wrong place. parseAddress() still
 * finds them.
 */
export function withoutPasswords(args: readonly string[]): string[] {
  return args.map((arg, index) => {
    const start =
      args[index - 1] === '--queue' ? 0 : arg.startsWith('--queue=') ? '--queue='.length : arg.search(SCHEME);
    if (start < 0) return arg;
    const given = arg.slice(start);
    const shown = shownAs(given) ?? UNREADABLE;
    originals.set(shown, given);
    return `${arg.slice(0, start)}${shown}`;
  });
}

/** The value of --queue. Throws InputError. */
export function parseAddress(text: string): Address {
  const given = originals.get(text) ?? text;
  const shown = shownAs(given);
  if (shown !== undefined) return {shown, secret: () => given};
  throw new InputError(
    '--queue: takes a URL such as postgres://USER@HOST:5432/DATABASE. Put the password into PGPASSWORD, or percent-encode ' +
      'its special characters, as in %40 for @',
  );
}

function shownAs(given: string): string | undefined {
  // An @ after the host shows a password with / or ?, whose first part would be read as a port.
  if (given.search(SCHEME) !== 0 || /[#\s]|:\/\/[^/?]*[/?].*@/.test(given) || !URL.canParse(given)) return undefined;
  const {protocol, username, host, pathname, searchParams} = new URL(given);
  const query = new URLSearchParams([...searchParams].filter(([name]) => PUBLIC_PARAMETERS.includes(name))).toString();
  return `${protocol}//${username === '' ? '' : `${username}@`}${host}${pathname}${query === '' ? '' : `?${query}`}`;
}
