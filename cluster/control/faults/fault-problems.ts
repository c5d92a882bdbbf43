// cluster/control/faults/fault-problems.ts: settings of faults that do not go together, which a schema cannot see.
import {FAILPOINTS_WITH_ERROR} from '../../../server-core/release/failpoints.ts';
import type {Problem} from '../../setup/problems.ts';
import type {Fault} from './fault-schema.ts';
import {ONLY_FOR_MEMBERS} from './fault-scope.ts';

/** The mistakes in a list of faults. */
export const faultProblems = (faults: readonly Fault[]): Problem[] =>
  faults.flatMap((fault, index) => {
    const problems = [
      ...whenProblems(fault),
      ...targetProblems(fault),
      ...(fault.kind === 'failpoint' ? failpointProblems(fault) : []),
      ...(fault.kind === 'stalls' ? stallsProblems(fault) : []),
    ];
    return problems.map(({at, message}) => ({at: `faults.${index}.${at}`, message}));
  });

function* targetProblems({kind, target: {who}}: Fault): Generator<Problem> {
  if ((who === 'replica' || who === 'lock-holder') && ONLY_FOR_MEMBERS.includes(kind))
    yield {at: 'target', message: `${kind} is only for members; use another target`};
}

function* whenProblems({when, target}: Fault): Generator<Problem> {
  if (when !== undefined && (when.step ?? when.label ?? when.state) === undefined) {
    yield {at: 'when', message: 'name a step or a state'};
  }
  if (when === undefined && target.who === 'same') {
    yield {
      at: 'target',
      message: '"same" is the member of the state or step in `when`; add `when`, or use another target',
    };
  }
}

/** Also for faults of cases. */
export function* failpointProblems({
  name,
  how,
  delayUs,
}: Pick<Extract<Fault, {kind: 'failpoint'}>, 'name' | 'how' | 'delayUs'>): Generator<Problem> {
  if (how === 'error' && !FAILPOINTS_WITH_ERROR.some((one) => one === name)) {
    yield {at: 'how', message: `etcd returns no error at ${name}; it does at ${FAILPOINTS_WITH_ERROR.join(' and ')}`};
  }
  if (how === 'delay' && delayUs === undefined) yield {at: 'delayUs', message: 'this setting is missing; how is delay'};
  if (how !== 'delay' && delayUs !== undefined) yield {at: 'delayUs', message: 'only with "how": "delay"'};
}

/** Also for faults of cases. */
export function* stallsProblems({at, lines}: Extract<Fault, {kind: 'stalls'}>): Generator<Problem> {
  if (at === 'lines' && lines === undefined) yield {at: 'lines', message: 'this setting is missing; at is lines'};
  if (at !== 'lines' && lines !== undefined) yield {at: 'lines', message: 'only with "at": "lines"'};
}
