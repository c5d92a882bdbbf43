// commands/recover/plan/withheld.ts: steps are printed only for setups in which they were tried. This says why there are none, and what to do instead.
import {unreachable} from '../../../base/assert.ts';
import {printable} from '../../../base/printable.ts';
import {placeOf} from '../../../deployment/config/member-config.ts';
import {compareLogs} from '../../../deployment/examination/stored/member-log.ts';
import {hasOwnLog, lacksInput} from '../../../deployment/examination/stored/members.ts';
import {word} from '../../../deployment/plan/lines.ts';
import {podNumberOf} from '../../../deployment/plan/variables.ts';
import {type Need, vendorProcedure} from '../../../deployment/plan/vendors.ts';
import {listed} from '../../../reports/format.ts';
import type {Outage} from '../outage.ts';
import type {Recovery} from '../recoveries.ts';
import {cleaningIn, forcedIn, keptIn, sourceIn} from '../steps.ts';

const NO_VOLUME =
  "No steps: a member's data is on no volume, so a new container would begin without it. Copy it out with `docker cp`, mount that copy, and ask again.";

/** Of the members whose files the recovery needs, the one with the newest log. */
function memberToKeep({machines}: Outage, {steps}: Recovery): string | undefined {
  const kept = machines.filter((one) => hasOwnLog(one) && keptIn(steps).includes(one.name));
  return forcedIn(steps)?.member ?? kept.sort((a, b) => compareLogs(b.input?.log, a.input?.log))[0]?.name;
}

function needsOf(outage: Outage, recovery: Recovery): Need[] {
  const {steps, shown} = recovery;
  const keep = memberToKeep(outage, recovery) ?? outage.machines[0]?.name ?? '';
  const cleaning: Need[] = cleaningIn(steps) !== undefined ? [{kind: 'clean', keep}] : [];
  switch (shown.method) {
    case 'force':
      return [{kind: 'reset', keep}, ...cleaning];
    case 'restore':
      return [
        ...steps
          .map(sourceIn)
          .flatMap((one): Need[] => (one?.kind === 'file' ? [{kind: 'restore', file: one.path}] : [])),
        ...cleaning,
      ];
    case 'start':
    case 'replace':
    case 'replay': {
      const names = steps.flatMap((step) =>
        step.kind === 'join' ? step.member : step.kind === 'remove-member' ? step.name : [],
      );
      const replacing: Need[] = names.length > 0 ? [{kind: 'replace', members: [...new Set(names)]}] : [];
      return replacing.length + cleaning.length === 0 ? [{kind: 'start'}] : [...replacing, ...cleaning];
    }
    default:
      return unreachable(shown.method);
  }
}

function ofSettings({configs}: Outage): string[] {
  const unread = new Map(
    configs.flatMap((config) => config.unread).flatMap((one) => (one.key === undefined ? [] : [[one.what, one]])),
  );
  if (unread.size === 0) return [];
  return [
    `No steps: it is not known what ${listed([...new Set([...unread.values()].map(({key = ''}) => key))])} would make of them.`,
    ...[...unread.values()].map(
      (one) =>
        `${placeOf(one)}: ${one.what}. To go on, ${one.solution}, and then add --accept config=${word(one.key ?? '')}.`,
    ),
  ];
}

/** A StatefulSet has the pods with the lowest numbers. */
function lacksLowPod({site, leftOut, machines}: Outage): boolean {
  const numbers = machines.map((one) => Number(podNumberOf(one)));
  return (
    site.manager.kind === 'stateful-set' &&
    leftOut.some((one) => numbers.some((number) => number > Number(podNumberOf(one))))
  );
}

/** Paragraphs. None: the steps may be printed. */
export function whyWithheld(outage: Outage, recovery: Recovery): string[] {
  const {vendor, site, configs, machines} = outage;
  const keep = memberToKeep(outage, recovery);
  const others = [...new Set(keptIn(recovery.steps))].filter((name) => name !== keep);
  const unseen = machines.filter(lacksInput).map(({name}) => name);
  const keeping = [
    ...(keep === undefined
      ? []
      : [`Keep ${listed([keep, ...others])}. ${keep} has the newest data that this recovery needs.`]),
    // Our steps would look on the machine first.
    ...(unseen.length === 0
      ? []
      : [
          `Nothing of ${listed(unseen)} was examined. If a member there has data, ask again with it before you replace any.`,
        ]),
  ];
  const paragraphs = (): string[] => {
    if (vendor !== undefined)
      return [
        `No steps: ${vendor === 'Bitnami' ? "Bitnami's scripts start and change" : `${vendor} starts and changes`} etcd, and ours were never tried with that. Follow the vendor's procedure.`,
        ...keeping,
        ...needsOf(outage, recovery).flatMap((need) => vendorProcedure(vendor, need)),
      ];
    if (configs.some(({losesData}) => losesData)) return [NO_VOLUME];
    if (site.manager.kind === 'other')
      return [`No steps: etcd runs as ${site.manager.what}, and they were never tried with that.`, ...keeping];
    if (lacksLowPod(outage))
      return [
        'No steps: a StatefulSet can leave out only its last pods. Give the others new claims, and ask again without --without.',
      ];
    return ofSettings(outage);
  };
  return paragraphs().map(printable);
}
