// history/case-steps.ts: the inputs of a case that are steps of the operator. library/journal/inputs.ts declares the inputs.
import {addressOf, hostOf} from '../base/address.ts';
import {canChange, onlyReads, rpcNameOf, serviceOf} from '../base/rpcs.ts';
import {stepNote} from './notes.ts';
import type {OperatorStep, OperatorStepKind} from './operator-step.ts';
import type {Note} from './timeline.ts';

/** The parts of an input that are read here. */
export interface CaseInput {
  readonly do: string;
  readonly member?: string;
  readonly signal?: string;
  readonly method?: string;
  readonly spec?: object;
  readonly request?: object;
  readonly to?: string;
  readonly change?: {readonly kind: string; readonly peerUrl: string};
}

const SIGNALS: Readonly<Record<string, OperatorStepKind>> = {
  SIGTERM: 'stop',
  SIGKILL: 'kill',
  SIGSTOP: 'pause',
  SIGCONT: 'continue',
};

const CHANGES: Readonly<Record<string, OperatorStep>> = {
  add: {kind: 'add', learner: false},
  'add-learner': {kind: 'add', learner: true},
  promote: {kind: 'promote'},
  remove: {kind: 'remove'},
  update: {kind: 'update-peer-url'},
};

const OPERATORS_SERVICES: readonly string[] = ['Cluster', 'Maintenance', 'Auth'];

/** Every client logs in, so that is no step. A backup is one, although it only reads. */
const isOperating = (rpc: string): boolean =>
  OPERATORS_SERVICES.includes(serviceOf(rpc)) &&
  (rpc === 'Maintenance/Snapshot' || !(onlyReads(rpc) || canChange(rpc, 'tokens')));

/** Undefined: the input is no step. The start of the initial members is none. `hostAt`: the machine that 'host:port' leads to. */
export function noteOfInput(atUs: number, input: CaseInput, hostAt = hostOf): Note | undefined {
  const step = atUs === 0 ? undefined : stepOf(input, hostAt);
  return step && stepNote(atUs, input.member ?? input.to ?? step.member, step);
}

function stepOf(input: CaseInput, hostAt: typeof hostOf): OperatorStep | undefined {
  const {do: action, member = '', signal = '', method = '', spec, change} = input;
  const {release, noTtl, withV3}: Pick<OperatorStep, 'release' | 'noTtl' | 'withV3'> = spec ?? {};
  switch (action) {
    case 'start':
    case 'restore':
      return {kind: action, member, release};
    case 'signal':
      return SIGNALS[signal] && {kind: SIGNALS[signal], member};
    case 'power-off':
    case 'put-data':
      return {kind: action, member};
    case 'save-snapshot':
      return {kind: 'snapshot-save', member};
    case 'backup':
      return {kind: 'backup-save', member, withV3};
    case 'migrate':
      return {kind: action, members: [member], noTtl};
    case 'change-member': {
      // The host of a peer URL is the machine, which has the name of its member.
      const step = CHANGES[change?.kind ?? ''];
      return step && {...step, member: hostAt(addressOf(change?.peerUrl ?? ''))};
    }
    case 'move-leader':
      return {kind: action, to: input.to};
    case 'downgrade':
      return {...input.request, kind: action};
    case 'wait-downgrade-ready':
    case 'wait-healthy':
      return {kind: action};
    case 'call': {
      const rpc = rpcNameOf(method);
      const [service, name] = rpc.split('/');
      return isOperating(rpc) ? {kind: action, service, method: name} : undefined;
    }
    default:
      return undefined;
  }
}
