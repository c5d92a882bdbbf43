// cluster/probes/processes/duties.ts: chooses which duties of a member the examination tests. They follow from its release and its
// flags, and a member that neglects one still gives the right answers to the history.
import type {Fiber} from '../../../base/env/fiber.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import type {ServerConfigInput} from '../../../server-core/server/config.ts';
import {listIn} from '../../clients/requests/known-values.ts';
import {settingsOfMember} from '../../setup/member-settings.ts';
import {votersOf} from '../experiments/reset.ts';
import {missedTasks} from './background-tasks.ts';
import {type Choices, damagesOf, voterNamed} from './choices.ts';
import {acceptedDamage} from './damaged-files.ts';
import {hashCheckOf, storeValue, unnoticedDamage} from './damaged-value.ts';
import {contradictingSizes} from './database-sizes.ts';
import {failingRoutes, missingProxyPages} from './http-routes.ts';
import type {ProcessSite} from './site.ts';
import {Use} from './use.ts';
import {wrongPurge} from './wal-purge.ts';
import {wrongWithoutQuorum} from './without-quorum.ts';

/** It follows the shutdown of a member, because the cluster does not recover from it. */
export interface LastTest {
  readonly name: string;
  run(): Fiber<Finding[]>;
}

function* mayHaveAlarm(use: Use): Fiber<boolean> {
  const response = yield* use.ask('Maintenance/Alarm', {action: 'GET'});
  return response === undefined || listIn(response, 'alarms').length > 0;
}

export class Duties {
  /** False: a test that the run had chosen could not be made. */
  isComplete = true;
  private readonly site: ProcessSite;
  private readonly choices: Choices;

  constructor(site: ProcessSite, choices: Choices) {
    this.site = site;
    this.choices = choices;
  }

  /** Of one voter. */
  *whileHealthy(): Fiber<Finding[]> {
    const {site, choices} = this;
    const member = voterNamed(choices.member, votersOf(site.members));
    const use = new Use(site, member, 'settings');
    if (yield* mayHaveAlarm(use)) return this.tried(undefined);
    const settings = this.settingsOf(member);
    const findings = [
      ...(yield* failingRoutes(use, site.members.specOf(member).release, settings)),
      ...(yield* missingProxyPages(site)),
      ...(yield* contradictingSizes(use)),
    ];
    if (choices.awaitsTasks)
      findings.push(...(yield* missedTasks(site, member, settings)), ...this.tried(yield* wrongPurge(use, settings)));
    // The periodic check of hashes, or our own writes, can have raised an alarm meanwhile.
    return findings.length > 0 && (yield* mayHaveAlarm(use)) ? this.tried(undefined) : findings;
  }

  /** While `stopped` still runs. Undefined: this run has none. */
  *prepareLastTest(stopped: string): Fiber<LastTest | undefined> {
    const {site, choices} = this;
    const others = votersOf(site.members).filter((name) => name !== stopped);
    const damaged = new Use(site, stopped, 'damage');
    const check = others.length === 0 ? undefined : hashCheckOf(this.settingsOf(stopped));
    if (check !== undefined && (yield* storeValue(damaged)))
      return this.lastTest('the test with a damaged value', unnoticedDamage(damaged, check));
    if (choices.awaitsTasks) return undefined;
    if (others.length === 0) {
      // Without the value, the test says that it could not be made.
      yield* storeValue(damaged);
      return this.lastTest('the test with damaged files', acceptedDamage(damaged, damagesOf(choices)));
    }
    const alone = new Use(site, voterNamed(choices.alone, others), 'quorum');
    // This call logs in, which needs a quorum.
    yield* alone.ask('KV/Range', {key: alone.key});
    return this.lastTest('the test without a quorum', wrongWithoutQuorum(site, alone.member));
  }

  private lastTest(name: string, test: Fiber<Finding[] | undefined>): LastTest {
    const tried = (findings: Finding[] | undefined): Finding[] => this.tried(findings);
    return {
      name,
      *run() {
        return tried(yield* test);
      },
    };
  }

  private tried(findings: Finding[] | undefined): Finding[] {
    this.isComplete &&= findings !== undefined;
    return findings ?? [];
  }

  private settingsOf(member: string): Partial<ServerConfigInput> {
    const {release, flags} = this.site.members.specOf(member);
    return settingsOfMember(release, flags);
  }
}
