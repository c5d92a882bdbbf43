// server-core/api/variables.ts: /debug/vars: the member's flags and the state of its raft. etcd: etcdhttp (serveVars), raft.Status.MarshalJSON.
// Not modelled: `memstats` and `file_descriptor_limit`, which describe Go's runtime and the operating system.
import {formatId} from '../../base/ids.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {HTTP_CHANGES} from '../release/ledger/http.ts';
import type {ServerConfig} from '../server/config.ts';
import {flagsInScope} from '../server/qualify-flags.ts';
import type {EtcdServer} from '../server/server.ts';

/** `pre-candidate` -> `StatePreCandidate`. */
const stateName = (name: string): string =>
  `State${name.replace(/(?:^|-)(.)/g, (_, letter: string) => letter.toUpperCase())}`;

export function variablesText({release, name, flags}: ServerConfig, {raft: {node}}: EtcdServer): string {
  const given = [...flagsInScope(release, flags)].map(([flag, {text}]) => `--${flag}=${text}`);
  const progress = node
    .status()
    .progress.map(({id, match, next, state}) => [formatId(id), {match, next, state: stateName(state)}]);
  const status = {
    id: formatId(node.id),
    term: node.term,
    vote: formatId(node.vote),
    commit: node.committed,
    lead: formatId(node.leader),
    raftState: stateName(node.role),
    applied: node.applied,
    progress: Object.fromEntries(progress),
    ...(switchesOf(HTTP_CHANGES, release).showsLeadTransferee ? {leadtransferee: formatId(node.leadTransferee)} : {}),
  };
  const commandLine = JSON.stringify(['etcd', `--name=${name}`, ...given]);
  return `{\n"cmdline": ${commandLine},\n"raft.status": ${JSON.stringify(status)}\n}\n`;
}
