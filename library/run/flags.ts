// library/run/flags.ts: flags of etcd's command line as a case writes them: {'snapshot-count': 100, '3.6:max-learners': 2, 'pre-vote': true}.

import {withCloudConfig} from '../../cluster/setup/cloud-config.ts';
import type {Flags} from '../api/member.ts';

/** What is in front of the colon: a release such as 3.6, or the name of a machine. */
const SCOPED = /^(?!v?\d)([\w-]+):(.*)$/;

/** The flags of one machine as text. Those that are limited to it replace the others. */
export function flagsOf(flags: Flags, machine: string): Readonly<Record<string, string>> {
  const own: Record<string, string> = {};
  const all: Record<string, string> = {};
  const given = Object.fromEntries(Object.entries(flags).map(([key, value]) => [key, String(value)]));
  for (const [key, value] of Object.entries(withCloudConfig(given))) {
    const [, owner, flag = key] = SCOPED.exec(key) ?? [];
    if (owner === undefined) all[flag] = value;
    else if (owner === machine) own[flag] = value;
  }
  return {...all, ...own};
}
