// commands/upgrade/plan/plan-of.ts: the plan of an answer, for the user's cluster.

import {printable} from '../../../base/printable.ts';
import {dataDirInside} from '../../../deployment/config/data-place.ts';
import {DATA_MUST_SURVIVE} from '../../../deployment/config/restart-problems.ts';
import {pastedParts} from '../../../deployment/plan/pasted.ts';
import type {Runbook} from '../../../deployment/plan/runbook.ts';
import type {Site} from '../../../deployment/plan/site.ts';
import {siteOf} from '../../../deployment/plan/site-of.ts';
import {listed} from '../../../reports/format.ts';
import {partsText} from '../../../reports/upgrade/upgrade-page.ts';
import {wrapped} from '../../../reports/wrap.ts';
import type {UpgradeAnswer} from '../answer.ts';
import {otherRouteText, requestedText} from '../document/problems.ts';
import {runbookFor} from '../instructions.ts';
import {whyUntried} from './withheld.ts';

/** As text. */
export function planOf(answer: UpgradeAnswer): string[] {
  const runbook = runbookIn(answer);
  if (typeof runbook === 'string') return runbook.split('\n').flatMap((paragraph) => wrapped(paragraph));
  return partsText(pastedParts(runbook));
}

/** A string has paragraphs that say why there is none. */
export function runbookIn(answer: UpgradeAnswer): Runbook | string {
  const [steps, site] = [stepsIn(answer), siteOnRoute(answer)];
  if (steps === undefined) return whyNone(answer);
  const paths = site.configs.flatMap(({path, dataDir}) => [path, dataDir ?? '']);
  const untried = whyUntried(steps, site, [...paths, site.dataDir ?? '']);
  return untried.length > 0 ? untried.map(printable).join('\n') : runbookFor(steps, site);
}

function siteOnRoute(answer: UpgradeAnswer): Site {
  const route = otherRouteText(answer);
  const routeNote =
    route && `These steps are for the recommended route, ${route}, and not for ${requestedText(answer)}.`;
  return {...siteOf(answer), routeNote};
}

const isUntried = ({states = []}: UpgradeAnswer): boolean => states.some((state) => state.preventsVerdict);
const needsOtherFile = ({restartProblems = []}: UpgradeAnswer): boolean =>
  restartProblems.some((one) => one.needsOtherFile);
/** A hook can turn a restart into something else. */
const openKeys = ({unreadSettings = []}: UpgradeAnswer): string[] => [
  ...new Set(unreadSettings.flatMap(({key}) => key ?? [])),
];

const lacksImage = ({configChanges = []}: UpgradeAnswer): boolean =>
  configChanges.some(({image}) => image.unpublished !== undefined);

/** Undefined: there are none that may be followed. */
export const stepsIn = (answer: UpgradeAnswer): UpgradeAnswer['steps'] =>
  isUntried(answer) || needsOtherFile(answer) || lacksImage(answer) || openKeys(answer).length > 0
    ? undefined
    : answer.steps;

/** In words, because a stop alone already ends a tmpfs, a pod's emptyDir, and a container with --rm. */
function howToMoveData({configs = [], upgrade}: UpgradeAnswer): string {
  const now = upgrade.now ?? upgrade.route[0]?.release ?? '';
  const dirs = new Set(configs.flatMap((config) => dataDirInside(config, now) ?? []));
  return printable(
    'No plan: its steps would replace a container, and delete its data. Save a backup with `etcdctl snapshot save` while the member runs. ' +
      `Then, one member at a time, copy ${dirs.size === 1 ? [...dirs].join() : 'the data directory'} and any --wal-dir from the stopped container to a volume, and point the settings there. ` +
      'Do not stop a pod, or a container with tmpfs or --rm: add a member that has a volume in its place, or restore the backup onto one. Then ask again.',
  );
}

/** Never the steps of a route on which a problem remains. */
function whyNone(answer: UpgradeAnswer): string {
  if (answer.isUpToDate === true) return 'No plan: the cluster has the target already.';
  if (isUntried(answer)) return 'No plan: the cluster fails before the upgrade, so no step was tried.';
  if (answer.restartProblems?.some(({condition}) => condition === DATA_MUST_SURVIVE) === true)
    return howToMoveData(answer);
  if (lacksImage(answer))
    return 'No plan: its steps would pull an image that is not published. See above for how to go on.';
  if (needsOtherFile(answer))
    return 'No plan: your file does not work with the new image. Change it as the answer says, and ask again.';
  const keys = openKeys(answer);
  if (keys.length > 0)
    return printable(
      `No plan: it is not known what ${listed(keys)} would make of its steps. See above for how to go on.`,
    );
  const {problems, states = []} = answer;
  if (states.some(({kind}) => kind === 'half-way'))
    return 'No plan for the way on: roll back first, as the answer says.';
  const by = problems.find(({workaround}) => workaround?.by !== undefined)?.workaround?.by;
  const isSolved = by !== undefined && problems.every(({workaround}) => workaround !== undefined);
  return isSolved ? `For the plan, add --by ${by}.` : 'No plan: on every route that was tried, a problem remains.';
}
