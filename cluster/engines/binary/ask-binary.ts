// cluster/engines/binary/ask-binary.ts: what an etcd binary says about itself: its version, commit, flags and feature gates.
// No table decides any of them, so a release that is newer than etcdsim needs no change here.

import type {Build} from '../../../history/overrides.ts';
import {flagsOf} from '../../../server-core/release/flags.ts';
import {buildSetting} from '../../../sim/linux/executable/go-build.ts';

/** Runs the binary with these arguments, and returns what it prints. */
type Ask = (args: readonly string[]) => string;

export type Said = Pick<Build, 'version' | 'commit' | 'goMinor' | 'flags' | 'gates'>;

const VERSION = /^etcd Version: v?(\d+\.\d+\.\d+\S*)/m;
/** The messages of Go's package flag. */
const UNDEFINED_FLAG = /flag provided but not defined: -([\w.-]*\w)/;
const INVALID_VALUE = /invalid (?:boolean )?value ".*?" for (?:flag )?-([\w.-]+):/;

/** Every kind of flag in Go's library accepts `0`. These have types of etcd's own. */
const VALUES: Readonly<Record<string, string>> = {
  'discovery-fallback': 'exit',
  'feature-gates': '',
  'initial-cluster-state': 'new',
  proxy: 'off',
  'v2-deprecation': 'write-only',
};

const acceptedValue = (name: string): string => VALUES[name] ?? (name.endsWith('-urls') ? 'http://m1:1' : '0');

/** Undefined: this is not what etcd prints for `--version`. `file`: the contents of the binary. */
export function describeBinary(ofVersion: string, file: Buffer, ask: Ask): Said | undefined {
  const version = VERSION.exec(ofVersion)?.[1];
  if (version === undefined) return undefined;
  // etcd's build script sets the first, and `go build` the second if it runs in a checkout.
  const commit = /^Git SHA: ([0-9a-f]{7,40})\b/m.exec(ofVersion)?.[1] ?? buildSetting(file, 'vcs.revision');
  const goMinor = /^Go Version: go1\.(\d+)/m.exec(ofVersion)?.[1];
  const help = ask(['--help']);
  const namesIn = (pattern: RegExp): string[] => [...help.matchAll(pattern)].map(([, name = '']) => name);
  const expected = flagsOf(version.replace(/[^\d.].*/, ''));
  return {
    version,
    ...(commit !== undefined && {commit}),
    ...(goMinor !== undefined && {goMinor: Number(goMinor)}),
    flags: definedAmong([...new Set([...expected, ...namesIn(/^\s+--([a-z][\w-]*)/gm)])].sort(), ask),
    gates: namesIn(/^\s+(\w+)=true\|false \(/gm),
  };
}

/**
 * etcd's help is written by hand, so it lacks some flags, and can have some that are gone. The binary gets all of them
 * together with `--version`, which ends it after the command line is read. It names the first one that it rejects.
 */
function definedAmong(names: readonly string[], ask: Ask): string[] {
  const defined = new Set(names);
  const untried = new Set(names.filter((name) => name !== 'version'));
  for (;;) {
    const output = ask([...[...untried].map((name) => `--${name}=${acceptedValue(name)}`), '--version']);
    const missing = UNDEFINED_FLAG.exec(output)?.[1];
    if (missing !== undefined) defined.delete(missing);
    if (!untried.delete(missing ?? INVALID_VALUE.exec(output)?.[1] ?? '')) return [...defined];
  }
}
