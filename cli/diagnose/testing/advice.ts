// cli/diagnose/testing/advice.ts: all advice of `diagnose`, `known-bugs`, `data-dir` and the states of `upgrade`, and the commands in it.
import {TROUBLES} from '../../../commands/diagnose/troubles.ts';
import type {ClusterFacts} from '../../../deployment/data/cluster-facts.ts';
import {examine} from '../../../deployment/examination/examine.ts';
import {stateOfFailure} from '../../../deployment/examination/states/state.ts';
import {DamagedDir, damagedLines} from '../../../deployment/files/damaged-dir.ts';
import type {WalkFailure} from '../../../deployment/steps/failure.ts';
import {KNOWN_BUGS} from '../../../scenarios/known-bugs/catalogue.ts';

const IN_EVERY_STATE = [
  {alarms: ['NOSPACE', 'CORRUPT'].map((alarm) => ({alarm, member: '1'})), members: [{id: '2', isLearner: true}]},
  {databaseBytes: 2 ** 32, sources: []},
  {databaseBytes: 2 ** 32, sources: ['config']},
] as unknown as ClusterFacts[];

export const REMEDIES: readonly string[] = [
  ...[...TROUBLES.values()].map(({remedy}) => remedy),
  ...[...KNOWN_BUGS.values()].map(({workaround}) => workaround),
  ...IN_EVERY_STATE.flatMap((facts) => examine({storedFacts: {...facts, cannotShow: []}}).states).map(
    ({advice}) => advice,
  ),
  stateOfFailure({message: 'it fails'} as WalkFailure, '3.5.16').advice,
  ...[true, false].flatMap((acceptsWrites) =>
    damagedLines(new DamagedDir('m1', [{release: '3.5.16', exit: undefined, acceptsWrites}], [])),
  ),
];

/** The words after the name of the program, of each command in backticks. */
export function commandsOf(program: string): string[][] {
  const texts = [...REMEDIES, ...[...TROUBLES.values()].map(({check}) => check)];
  const commands = texts.flatMap((text) => text.match(new RegExp(`(?<=\`${program} )[^\`]+(?=\`)`, 'g')) ?? []);
  return [...new Set(commands)].map((command) => command.split(' '));
}
