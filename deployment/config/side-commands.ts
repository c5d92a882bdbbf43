// deployment/config/side-commands.ts: the commands that a configuration runs besides etcd: in start scripts, hooks,
// init containers and probes. The runs have none of them, so only those that are known to leave members and data alone are harmless.
import {posix} from 'node:path';
import {isSince} from '../../server-core/release/release.ts';
import {isUnknown} from './expand.ts';
import type {SideCommand, Unread} from './member-config.ts';

const setOf = (text: string): ReadonlySet<string> => new Set(text.trim().split(/\s+/));

/** A shell needs no program for them. */
export const BUILT_INS = setOf(`: [ [[ ]] } ) break case cd command continue done echo esac exit export false fi for
  function getopts kill let printf pwd read return set shift shopt test trap true type ulimit umask unset wait`);

const HARMLESS =
  setOf(`apk apt apt-get awk base64 basename cat chcon chgrp chmod chown cut date df dig dirname dnf du egrep
  expr firewall-cmd getent grep groupadd grpc_health_probe gunzip gzip head host hostname id ifconfig ionice ip iptables
  journalctl jq logger ls mkdir nc netstat nproc nslookup paste pgrep pidof ping ps readlink renice restorecon seq sleep
  sort ss stat sync sysctl systemctl tail touch tr uname uniq useradd wc which whoami yum`);

/** They are harmless as long as they name none of etcd's files. */
const WRITES_FILES = setOf('cp install ln mv rm rmdir sed tar tee unzip');
const SENDS_HTTP = setOf('curl wget');
const ENGINES = setOf('docker nerdctl podman rkt');
/** They only start the rest of their command. */
const STARTS_REST = /^(?:-.*|\w+=.*|\d+[smh]?|(?:\S*\/)?(?:env|exec|nice|nohup|sudo|time|timeout))$/;

/** Requests that any client may send. */
const ORDINARY_REQUEST =
  /^(?:alarm list|auth|compact|defrag|endpoint|get|lease|member list|move-leader|put|role|snapshot s|user|version|watch)/;
const OF_V2 = /^(?:cluster-health|ls|mk|mkdir|set)\b/;
const SUBCOMMAND =
  /^(?:alarm|auth|cluster-health|compact\w*|defrag|del|downgrade|endpoint|get|lease|ls|member|migrate|mk|mkdir|move-leader|put|rm|role|set|snapshot|txn|user|version|watch)$/;
/** It runs `etcdctl endpoint health`. */
const BITNAMI_PROBE = '/opt/bitnami/scripts/etcd/healthcheck.sh';

export const CHECK_RESTART = 'check that it changes neither the members nor their data when a member restarts';

/** The program with its arguments. */
export function programOf({words}: SideCommand): string[] {
  const texts = words.map(({text}, i) => (i === 0 ? text.replace(/^[-@+!(]+/, '') : text));
  const at = texts.findIndex((text) => text !== '' && !STARTS_REST.test(text));
  return at < 0 ? [] : texts.slice(at);
}

/** As in `member remove`; also behind `docker exec`. Undefined: the command has no tool of etcd. */
function requestOf(texts: readonly string[]): string | undefined {
  const at = texts.findIndex((text) => /^etcd[cu]tl$/.test(posix.basename(text)));
  if (at < 0) return undefined;
  const first = texts.findIndex((text, i) => i > at && SUBCOMMAND.test(text));
  if (first < 0) return texts.includes('--version') ? 'version' : '';
  return texts.slice(first, first + (/^(?:alarm|member|snapshot)$/.test(texts[first] ?? '') ? 2 : 1)).join(' ');
}

/** Can the path be one of these, contain one, or be in one? An unknown one can be any. */
function mayTouch(path: string, own: readonly string[] | undefined): boolean {
  if (path.endsWith('/lost+found')) return false;
  if (own === undefined) return true;
  const fixed = path.replace(/[$`*?[].*/s, '');
  if (own.length === 0 || (fixed === '' && isUnknown(path))) return /etcd|data|^[$`*]/i.test(path);
  const start = fixed === path ? `${posix.normalize(path).replace(/\/$/, '')}/` : fixed;
  return own.some((one) => `${one}/`.startsWith(start) || start.startsWith(`${one}/`));
}

function isHarmless(texts: readonly string[], ownPaths: readonly string[] | undefined): boolean {
  const [program = ':', ...args] = texts;
  const name = posix.basename(program);
  if (BUILT_INS.has(name) || HARMLESS.has(name) || program === BITNAMI_PROBE) return true;
  if (WRITES_FILES.has(name)) {
    const isFilter = name === 'sed' && !args.some((arg) => /^-\w*i|^--in-place/.test(arg));
    return isFilter || !args.some((arg) => !arg.startsWith('-') && mayTouch(arg, ownPaths));
  }
  const request = requestOf(texts);
  if (request !== undefined) return ORDINARY_REQUEST.test(request) || OF_V2.test(request);
  if (SENDS_HTTP.has(name)) return !args.some((arg) => /\/v2\/members|\/cluster\/member\/(?!list)/.test(arg));
  const removesVolume = args.includes('prune') || (args[0] === 'volume' && args[1] === 'rm');
  return ENGINES.has(name) && !removesVolume;
}

/** `ownPaths`: etcd's data and its configuration file, as far as they are known. */
export function unreadCommands(commands: readonly SideCommand[], ownPaths: readonly string[]): Unread[] {
  return commands.flatMap((command) => {
    const {words, key, isFollowed = false} = command;
    const texts = programOf(command);
    if (words[0] === undefined || isFollowed || isHarmless(texts, command.hasOwnPaths ? undefined : ownPaths))
      return [];
    // Arguments can be secret.
    const request = requestOf(texts);
    const shown = request ? `etcdctl ${request}` : posix.basename(texts[0] ?? '').replace(/\s.*/s, '');
    const what = `${key} runs \`${shown}\`, which no simulated restart does`;
    return [{path: words[0].path, line: words[0].line, key, what, solution: CHECK_RESTART}];
  });
}

/** The paths that the probes request over HTTP. */
export const probedPaths = (commands: readonly SideCommand[]): string[] =>
  commands
    .filter(({role}) => role === 'probe')
    .map(programOf)
    .filter(([program = '']) => SENDS_HTTP.has(posix.basename(program)))
    .flatMap((texts) => texts.flatMap((text) => /^(?:https?:\/\/[^/]+|[^/]+:\d+)(\/[^\s$]*)$/.exec(text)?.[1] ?? []));

/** etcdctl has the v3 API by default from 3.4 on, and no other from 3.6 on. `selectsV2`: the container has ETCDCTL_API=2. */
export function lacksRequest(command: SideCommand, release: string, selectsV2: boolean): boolean {
  const isSelected = selectsV2 || command.words.some(({text}) => text === 'ETCDCTL_API=2');
  const request = requestOf(programOf(command));
  if (request === undefined || !(isSelected || OF_V2.test(request))) return false;
  return isSince(release, isSelected ? '3.6.0' : '3.4.0');
}
