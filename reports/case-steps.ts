// reports/case-steps.ts: what a case did to its members, from the journal in its record. library/case/inputs.ts declares the entries.

import type {NotedStep} from './view-types.ts';

/** The parts of an input that are read here. */
interface Input {
  readonly do: string;
  readonly member?: string;
  readonly signal?: string;
  readonly method?: string;
  readonly spec?: {readonly release?: string};
  readonly change?: {readonly kind: string; readonly peerUrl: string};
}

/** An input and when it came. */
export interface CaseEntry {
  readonly atUs: number;
  readonly input: Input;
}

const SIGNALS: Readonly<Record<string, string>> = {
  SIGTERM: 'stop',
  SIGKILL: 'kill',
  SIGSTOP: 'pause',
  SIGCONT: 'continue',
};

/** Calls that change no member and no user. */
const READS = new Set(['MemberList', 'Status', 'Hash', 'HashKV', 'Authenticate', 'AuthStatus']);
const CHANGING_SERVICES = /\.(Cluster|Maintenance|Auth)\/(\w+)$/;

/** The steps in order. The start of the initial members is none. */
export function caseSteps(journal: readonly CaseEntry[]): NotedStep[] {
  return journal.flatMap(({atUs, input}) => {
    const text = atUs === 0 ? undefined : describeInput(input);
    const isWait = input.do === 'wait-healthy';
    return text === undefined ? [] : [{atUs, member: input.member ?? 'operator', text, isWait}];
  });
}

function describeInput({do: action, member = '', signal = '', method = '', spec, change}: Input): string | undefined {
  switch (action) {
    case 'start':
      return `start ${member} (${spec?.release})`;
    case 'signal':
      return `${SIGNALS[signal] ?? signal} ${member}`;
    case 'power-off':
    case 'restore':
    case 'save-snapshot':
    case 'migrate':
    case 'backup':
    case 'put-data':
      return `${action} ${member}`;
    case 'change-member':
      return change && `${change.kind} ${/\/\/([^:/]+)/.exec(change.peerUrl)?.[1] ?? change.peerUrl}`;
    case 'wait-healthy':
      return action;
    case 'call': {
      const name = CHANGING_SERVICES.exec(method)?.[2];
      return name === undefined || READS.has(name) ? undefined : name;
    }
    default:
      return undefined;
  }
}
