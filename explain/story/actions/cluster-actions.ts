// explain/story/actions/cluster-actions.ts: the cluster of a run, and what is done to it: faults, steps and holds.

import {DEFAULTS} from '../../../base/defaults.ts';
import {isClientFaultKind} from '../../../cluster/control/faults/fault-settings.ts';
import {namesMoments} from '../../../cluster/control/faults/function-fault.ts';
import type {Transcript} from '../../../cluster/control/members/transcript.ts';
import {AWAITED_STATES} from '../../../cluster/evidence/awaited-states.ts';
import {virtualEngineOf} from '../../../history/engine.ts';
import {notesAbout} from '../../../history/notes.ts';
import {describeStep, type OperatorStepKind} from '../../../history/operator-step.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import type {Note, TimelineEvent} from '../../../history/timeline.ts';
import {counted, listed} from '../../../reports/format.ts';
import type {Plan} from '../../../scenarios/plan/plan.ts';
import {memberFlags, tlsLines} from '../../bug-report/member-flags.ts';
import {lossText} from '../causality/interrupted.ts';
import {isOfEtcd} from '../go-stack.ts';
import type {Seen} from '../seen.ts';
import {throughLines} from '../through.ts';
import {faultText, faultWords, intermediaryFaultText} from '../words.ts';
import {durationText, type ListedAction} from './action.ts';

/** The list has their requests, or the time that they take. */
const UNLISTED: readonly OperatorStepKind[] = ['audit', 'call', 'traffic', 'wait'];
const {tickMs, electionTicks, snapshotCount, snapshotCatchUpEntries, backendBatchLimit} = DEFAULTS.cluster;
/** A plan always passes these. */
const USUAL_FLAGS: readonly string[] = [
  `--heartbeat-interval=${tickMs}`,
  `--election-timeout=${tickMs * electionTicks}`,
  `--snapshot-count=${snapshotCount}`,
  `--snapshot-catchup-entries=${snapshotCatchUpEntries}`,
  `--backend-batch-limit=${backendBatchLimit}`,
];
const STALLS_SHOWN = 5;
const CRASHES = /^(?:kill|power-off)/;
/** A step starts or kills its member within this time. */
const STEP_US_MAX = 1_000;

/** The members at the beginning, and all settings that differ from the defaults. */
export function clusterLines(record: RunRecord, {starts}: Transcript, plan: Plan | undefined): string[] {
  const [first] = starts;
  if (first === undefined) return [];
  const names = plan?.cluster.bootstrap === 'static' || plan === undefined ? first.spec.initialCluster : undefined;
  const count = names?.length ?? plan?.cluster.memberCount ?? 1;
  const engine = virtualEngineOf(record);
  const isOwn = (arg: string): boolean =>
    plan === undefined || !USUAL_FLAGS.includes(arg.replace('--experimental-', '--'));
  const flagsByRelease = new Map(
    starts.toReversed().map(({spec}) => {
      const {args, variables} = memberFlags(spec, engine);
      return [
        spec.release,
        [...Object.entries(variables).map(([name, text]) => `${name}=${text}`), ...args.filter(isOwn)].join(' '),
      ];
    }),
  );
  const flags = [...flagsByRelease].filter(([, line]) => line !== '');
  const settings = plan === undefined ? [] : settingsOf(plan);
  return [
    `cluster: ${counted(count, 'member')} of etcd ${first.spec.release}`,
    ...flags.map(([release, line]) => `flags${flagsByRelease.size > 1 ? ` of ${release}` : ''}: ${line}`),
    ...throughLines(record),
    ...tlsLines(record, plan),
    ...(settings.length === 0 ? [] : [`settings: ${settings.join(', ')}`]),
  ];
}

/** Those that are no flags. With 0, the shrinker has only taken chance out of the run. */
function settingsOf({world, cluster: {walSegmentBytes, bootstrap, goVariables, loweredLimits}}: Plan): string[] {
  const usual: Readonly<Record<string, unknown>> = {...DEFAULTS.world, ...DEFAULTS.cluster, bootstrap: 'static'};
  return Object.entries({...world, walSegmentBytes, bootstrap, ...goVariables, ...loweredLimits})
    .filter(([name, value]) => usual[name] !== value && name !== 'powerCutLoses' && !(name in world && value === 0))
    .map(([name, value]) => `${name}=${value}`);
}

export function clusterActions({record, finding, steps}: Seen, {remarks}: Transcript): ListedAction[] {
  const isExperiment = record.plan['experiments'] !== undefined;
  // The last line of the list says that.
  const failure =
    finding.rule === 'member-exited'
      ? record.timeline.find(
          (one) =>
            one.kind === 'stop' && one.how === 'panic' && one.member === finding.member && one.atUs === finding.atUs,
        )
      : undefined;
  return [
    ...record.timeline.filter((event) => event !== failure).flatMap((event) => actionsOf(event, record, isExperiment)),
    ...processActions(record),
    ...steps.messages.flatMap(({type, to, receivedUs: atUs}): ListedAction[] =>
      type === 'MsgSnap' && atUs !== undefined
        ? [{atUs, kind: 'remark', text: `${steps.nameOf(to)} receives a snapshot`}]
        : [],
    ),
    ...remarks.map(({atUs, text}): ListedAction => ({atUs, kind: 'step', text})),
  ];
}

function actionsOf(event: TimelineEvent, record: RunRecord, isExperiment: boolean): ListedAction[] {
  const hasPeers = record.members.length > 1;
  const {atUs} = event;
  if (event.kind === 'note') return noteActions(event, isExperiment);
  if (event.kind === 'role' && event.role === 'leader' && hasPeers)
    return [{atUs, kind: 'remark', text: `${event.member} becomes the leader`}];
  if (event.kind === 'stop' && event.how === 'panic')
    return [{atUs, kind: 'remark', text: `${event.member} exits: ${event.lastWords ?? event.message ?? ''}`}];
  if (event.kind !== 'fault') return [];
  const {fault, members, detail, untilUs, failpoint} = event;
  // Such a fault waits for its place, and the line of the stall or the crash names that.
  if (fault === 'function') return [];
  if (record.through !== undefined && isClientFaultKind(fault))
    return [{atUs, kind: 'fault', text: intermediaryFaultText(record.through, event)}];
  const isArmed = failpoint !== undefined || fault === 'power-off-before-fsync';
  const what = isArmed ? `a fault is armed on ${listed(members)}` : faultText(fault, members);
  // The detail of a plain crash only repeats its kind.
  const isSaid = detail === '' || (!isArmed && (fault === 'kill' || fault === 'power-off'));
  const begin = {
    atUs,
    kind: 'fault',
    text: isSaid ? `${what}${lossText({record}, members, atUs, atUs)}` : `${what}: ${detail}`,
  } as const;
  if (untilUs === undefined || untilUs === atUs || CRASHES.test(fault)) return [begin];
  return [begin, {atUs: untilUs, kind: 'remark', text: `that fault ends: ${faultWords(fault)} of ${listed(members)}`}];
}

/** The crashes and starts that no step and no beginning of a fault shows. */
function processActions(record: RunRecord): ListedAction[] {
  const {timeline} = record;
  const steps = notesAbout(timeline, 'step');
  const isDown = new Set<string>();
  return timeline.flatMap((event): ListedAction[] => {
    if (event.kind !== 'start' && event.kind !== 'stop') return [];
    const {atUs, member} = event;
    const isStep = steps.some((one) => one.member === member && Math.abs(atUs - one.atUs) <= STEP_US_MAX);
    if (event.kind === 'start')
      return isDown.delete(member) && !isStep ? [{atUs, kind: 'remark', text: `${member} is started again`}] : [];
    if (isStep || event.how === 'stop') return [];
    isDown.add(member);
    const isShown =
      event.how === 'panic' ||
      timeline.some((one) => one.kind === 'fault' && one.fault !== 'function' && one.atUs === atUs);
    return isShown
      ? []
      : [{atUs, kind: 'fault', text: `${faultText(event.how, [member])}${lossText({record}, [member], atUs, atUs)}`}];
  });
}

function noteActions({atUs, member, about, stack = []}: Note, isExperiment: boolean): ListedAction[] {
  if (about?.kind === 'function-hit') {
    const {name, hits, delayUs} = about;
    const caller = namesMoments(name) ? stack.find(isOfEtcd) : undefined;
    const place = caller === undefined ? `${name}, at call ${hits}` : `${name} in ${caller.name}`;
    return [
      {
        atUs,
        kind: 'fault',
        text: `${member} ${delayUs === 0 ? 'reaches' : `stalls for ${durationText(delayUs)} at`} ${place}`,
      },
    ];
  }
  if (about?.kind === 'tls') return [{atUs, kind: 'step', text: about.text}];
  if (about?.kind === 'connection') return [{atUs, kind: 'request', text: `${member}: ${about.text}`}];
  if (about?.kind === 'stalls')
    return about.stalls.slice(-STALLS_SHOWN).flatMap(([fromUs, delayUs, place]): ListedAction[] => {
      const {name = '', stack: [frame] = []} = about.places[place] ?? {};
      const where = `${name}${frame === undefined || about.at === 'locks' ? '' : `, in ${frame.name}`}`;
      if (!isExperiment)
        return [{atUs: fromUs, kind: 'remark', text: `${member} stalls for ${durationText(delayUs)} at ${where}`}];
      // A hold that the run has not ended has the shortest delay.
      const release = {atUs: fromUs + delayUs, kind: 'remark', text: 'RELEASE that goroutine'} as const;
      return [
        {atUs: fromUs, kind: 'fault', text: `HOLD the goroutine of ${member} that has reached ${where}`},
        ...(delayUs > 1 ? [release] : []),
      ];
    });
  if (about?.kind !== 'step' || UNLISTED.includes(about.step.kind)) return [];
  const {step} = about;
  // The note has the member that `leader`, `follower` or `same` meant.
  const role = /^(?:leader|follower)$/.test(step.member ?? '') ? `, the ${step.member}` : '';
  const named = describeStep(step.member === undefined ? step : {...step, member});
  return [{atUs, kind: step.kind.startsWith('wait') ? 'remark' : 'step', text: `${named}${role}`}];
}

/** Faults and requests that wait for a state hit a moment that their times alone would miss in another run. */
export function timingLines({faults, requests = []}: Plan): string[] {
  const moves = [
    ...faults.map(({kind, when}) => ({
      what: kind === 'stalls' ? 'goroutines begin to stall' : `the ${faultWords(kind)} begins`,
      when,
    })),
    ...requests.map(({calls, when}) => {
      const rpcs = new Set(calls.flatMap((call) => ('rpc' in call ? [call.rpc] : [])));
      return {what: `${listed([...rpcs])} ${rpcs.size > 1 ? 'are' : 'is'} sent`, when};
    }),
  ];
  return moves.flatMap(({what, when: {state, afterUs = 0} = {}}) =>
    state === undefined
      ? []
      : [`timing: ${what} ${afterUs === 0 ? 'when' : `${durationText(afterUs)} after`} ${AWAITED_STATES[state]}`],
  );
}
