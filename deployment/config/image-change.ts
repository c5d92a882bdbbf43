// deployment/config/image-change.ts: judges a member's file as it will be with the next image: the place of its
// data, its user, its entry point, and every program that it starts.
import {posix} from 'node:path';
import {flagNamed} from '../../server-core/release/flags.ts';
import {normalizeRelease} from '../../server-core/release/released.ts';
import type {UserFlags} from '../steps/flags.ts';
import {dataDirOf, defaultsOf} from './data-place.ts';
import type {KnownImage} from './images.ts';
import {imageOf, isUnpublished, repositoryOf, UNKNOWN_IMAGE} from './images.ts';
import type {ConfigSetting, MemberConfig, SideCommand, Unread} from './member-config.ts';
import {placeOf} from './member-config.ts';
import {DATA_ON_NO_VOLUME, type RestartProblem} from './restart-problems.ts';
import {countingSettings, isOwnSetting} from './rules.ts';
import {BUILT_INS, lacksRequest, programOf} from './side-commands.ts';

export interface ImageChange {
  /** Undefined: nobody can know the new tag. */
  readonly name: string | undefined;
  /** The image that the move would need, if its registry does not have it. `name` is then undefined. */
  readonly unpublished?: string;
  /** What the old image has set, and the file must set from now on. */
  readonly added: UserFlags;
  readonly problems: readonly RestartProblem[];
  readonly unread: readonly Unread[];
  /** Sentences. */
  readonly notes: readonly string[];
}

const NO_IMAGE_CHANGE: ImageChange = {name: undefined, added: {}, problems: [], unread: [], notes: []};

/**
 * The tag keeps its style: 3.5.16-0 -> 3.6.14-0. A digest would select the old image. With another suffix, such as the
 * number of a vendor's build, nobody can know the new tag.
 */
function retagged(image: string, release: string): string | undefined {
  const [, repository = '', tag = ''] = /^(.*?)(?::([^/:@]*))?(?:@.*)?$/.exec(image) ?? [];
  const [, prefix = '', suffix = ''] = /^(v?)\d+\.\d+(?:\.\d+)?(.*)$/.exec(tag) ?? [];
  if (!/^(?:|-\d+|-arm64|-amd64)$/.test(suffix)) return undefined;
  return `${repository}:${prefix}${release}${suffix.replace(/^-\d+$/, '-0')}`;
}

/** `written`: a setting as the member's file has it, as in `ETCD_DATA_DIR=/data`. */
export function imageChangeOf(
  config: MemberConfig,
  {from, to}: {readonly from: string; readonly to: string},
  written: (name: string, value: string) => string,
): ImageChange {
  const {image, choices} = config;
  if (image === undefined || from === to) return NO_IMAGE_CHANGE;
  const {targetImage = image.name} = choices;
  const isNamed = choices.targetImage !== undefined && normalizeRelease(targetImage) === to;
  const name = isNamed ? targetImage : retagged(targetImage, to);
  const judge = new ImageJudge(config, {from, to}, targetImage);
  const added = judge.keptSettings(written);
  judge.checkEntryPoint();
  judge.checkUser();
  for (const command of config.commands) judge.checkProgram(command);
  const isAtHand = choices.images?.[to] !== undefined || choices.harmless?.includes('image') === true;
  if (isAtHand || !isUnpublished(targetImage, isNamed)) return {name, added, ...judge.result()};
  return {name: undefined, unpublished: name ?? `${repositoryOf(targetImage)}:${to}`, added, ...judge.result()};
}

class ImageJudge {
  private readonly config: MemberConfig;
  private readonly settings: readonly ConfigSetting[];
  private readonly releases: {readonly from: string; readonly to: string};
  private readonly repository: string;
  private readonly old: KnownImage;
  private readonly next: KnownImage;
  /** By the key of the file, so that a missing shell is not followed by all that its script needs. */
  private readonly problems = new Map<string, RestartProblem>();
  /** What the file relies on, and is not known about the image. */
  private readonly open = new Set<string>();
  private readonly notes = new Set<string>();

  constructor(config: MemberConfig, releases: ImageJudge['releases'], target: string) {
    this.config = config;
    this.settings = countingSettings(config.settings);
    this.releases = releases;
    this.repository = repositoryOf(target);
    this.old = imageOf(config.image?.name ?? '', releases.from, config.choices.images);
    this.next = imageOf(target, releases.to, config.choices.images);
  }

  private get theImage(): string {
    return `the image of ${this.releases.to} (${this.repository})`;
  }

  private get isOtherRepository(): boolean {
    return this.repository !== repositoryOf(this.config.image?.name ?? '');
  }

  /** No diff repairs it. */
  private refuse(key: string, what: string, advice: string): void {
    if (this.problems.has(key)) return;
    this.problems.set(key, {condition: undefined, what, advice: `${advice} first: ${what}`, needsOtherFile: true});
  }

  keptSettings(written: (name: string, value: string) => string): UserFlags {
    const {config, settings, old, next} = this;
    const {environment} = config;
    const valuesWith = (image: KnownImage): Readonly<Record<string, string | undefined>> => ({
      ...defaultsOf(environment, settings, image),
      'data-dir': dataDirOf(environment, settings, image),
    });
    const [before, after] = [valuesWith(old), valuesWith(next)];
    const isSet = settings.some(({name}) => name === 'data-dir');
    if (!isSet && (before['data-dir'] === undefined || after['data-dir'] === undefined))
      this.open.add('where it keeps the data');
    // What was not read can name the data directory, and advice from a guess would lead a member away from its data.
    const mayBeSet = config.unread.some(({key, flag}) => key === undefined && flag === undefined);
    // Such data must move, so a setting that keeps its place would contradict the advice.
    const dir = before['data-dir'];
    const mustMove = config.losesData || (dir !== undefined && !mayBeSet && environment.isKept?.(dir) === false);
    if (mustMove) this.problems.set('volume', DATA_ON_NO_VOLUME);
    const unsimulated = Object.keys(after).filter((name) => flagNamed(name) !== undefined && !isOwnSetting(name));
    for (const name of unsimulated) this.open.add(`what its value of --${name} does`);
    const lost = Object.entries(before).flatMap(([name, value]) => {
      const isNeeded = name !== 'data-dir' || (after[name] !== undefined && !mayBeSet && !mustMove);
      const isLost = value !== undefined && value !== after[name] && flagNamed(name) !== undefined;
      return isLost && isNeeded ? [[name, value] as const] : [];
    });
    if (lost.length === 0) return {};
    const hasData = lost.some(([name]) => name === 'data-dir');
    const what = hasData
      ? `with ${this.theImage}, a member looks for its data in ${after['data-dir']}, and starts without its keys`
      : `${this.theImage} has other defaults`;
    if (lost.some(([, value]) => value.includes('$'))) {
      this.refuse('data-dir', what, 'Set --data-dir to the folder that has the data');
      return {};
    }
    const advice = `Set ${lost.map((one) => written(...one)).join(' ')} first: ${what}`;
    this.problems.set('data-dir', {condition: undefined, what, advice});
    return Object.fromEntries(lost);
  }

  checkEntryPoint(): void {
    const {start} = this.config.environment;
    const {takes} = this.next;
    if (start === 'entry-point') return;
    // Whoever makes an image keeps its entry point in step with its etcd.
    if (takes === undefined && start !== 'command' && this.isOtherRepository)
      this.open.add('which settings its entry point adds');
    if (start === 'flags' && takes === 'command')
      this.refuse('command', `${this.theImage} takes the first flag for a program`, 'Begin the command with etcd');
    if (start === 'command' && takes === 'flags')
      this.refuse('command', `the entry point of ${this.theImage} is etcd itself`, 'Reduce the command to its flags');
  }

  /** etcd creates its files for their owner alone. */
  checkUser(): void {
    const [{user: before}, {user: after}] = [this.old, this.next];
    if (this.config.environment.user !== undefined || before === undefined || after === undefined || before === after)
      return;
    if (after === '0')
      this.notes.add(
        `The new image runs as root, and the old one as user ${before}. Before a member returns to the old one, run \`chown -R ${before}\` on its data.`,
      );
    else
      this.refuse(
        'user',
        `${this.theImage} runs as user ${after}, who cannot read the data`,
        `Let the container run as user ${before}`,
      );
  }

  checkProgram(command: SideCommand): void {
    const {config, old, next, releases} = this;
    const {key, role, words, isInImage = false} = command;
    const [program] = programOf(command);
    if (program === undefined || words[0] === undefined || BUILT_INS.has(program) || !isInImage) return;
    const place = `${key} (${placeOf(words[0])})`;
    const {selectsV2 = false, isMounted} = config.environment;
    if (lacksRequest(command, releases.to, selectsV2) && !lacksRequest(command, releases.from, selectsV2))
      this.refuse(key, `the etcdctl of ${releases.to} does not take its command of the v2 API`, `Change ${place}`);
    if (isMounted?.(program) === true) return;
    const has = program.includes('$') ? undefined : next.has(program);
    const isTool = /^etcd(?:ctl)?$/.test(posix.basename(program));
    if (has === undefined && (!isTool || (this.isOtherRepository && program.includes('/'))))
      this.open.add(`whether it has ${program}`);
    if (has !== false) return;
    // The member runs with such a probe or hook today, so the upgrade changes nothing about it.
    if (old.has(program) === false && role !== 'script')
      this.notes.add(`${place} fails before and after the upgrade, because the images have no ${program}.`);
    else this.refuse(key, `${this.theImage} has no ${program}`, `Change ${place}`);
  }

  result(): Pick<ImageChange, 'problems' | 'unread' | 'notes'> {
    const {config, open, notes, repository} = this;
    if (this.next === UNKNOWN_IMAGE)
      notes.add(`etcdsim does not know the image ${repository}, and assumes that it starts etcd as the old one does.`);
    const unread = {
      path: config.image?.path ?? config.path,
      line: config.image?.line ?? 1,
      key: 'image',
      what: `about ${this.theImage}, it is not known ${[...open].join(', or ')}`,
      solution: 'give the images with --binary, as `docker save` writes them. Or check that yourself',
    };
    const isOpen = open.size > 0 && config.choices.harmless?.includes('image') !== true;
    return {problems: [...this.problems.values()], unread: isOpen ? [unread] : [], notes: [...notes]};
  }
}
