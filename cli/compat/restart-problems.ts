// cli/compat/restart-problems.ts: up to 0.6.0, `upgrade --json` had some states of the cluster only among `restartProblems`.
import type {UpgradeAnswer} from '../../commands/upgrade/answer.ts';

/** Programs that read them there still find them. */
export function withFormerRestartProblems(answer: UpgradeAnswer): UpgradeAnswer {
  const {states = [], restartProblems = [], upgrade} = answer;
  const kinds = ['wrong-lists', 'forced', ...(upgrade.by === 'restoring' ? ['above-quota'] : [])];
  const former = states
    .filter(({kind, severity}) => kinds.includes(kind) && severity !== 'note')
    .map(({condition, what, advice}) => ({condition, what, advice}));
  return former.length === 0 ? answer : {...answer, restartProblems: [...former, ...restartProblems]};
}
