// commands/diagnose/bugs.ts: whether the rest of the input rules out a known bug whose words a log has, or points to it.
import {must} from '../../base/assert.ts';
import {isExit} from '../../deployment/examination/logs/evidence.ts';
import {releasesIn} from '../../library/file/release-range.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {isSince, minorOf} from '../../server-core/release/release.ts';
import {modelOf} from '../../server-core/release/released.ts';
import {type Clue, cluesOf, WEIGHTS, withConditions} from './clues.ts';
import {BUG_TRAITS, type Signature} from './signatures.ts';
import {releaseAt, type Situation} from './situation.ts';

/** If so few releases have a bug, it is hardly by chance that one of them shows its sign. */
const FEW_RELEASES_MAX = 5;

const affectedBy = (id: string): string[] =>
  releasesIn(must(KNOWN_BUGS.get(id), 'a signature has its bug', {id}).releases, id);

/** The input shows what the bug needs, such as members of two minors. */
function hasOccasion(id: string, {conditions, phrases}: Situation): boolean {
  const {arisesIn, reported} = BUG_TRAITS[id] ?? {};
  return (
    (arisesIn !== undefined && conditions.has(arisesIn)) || reported?.context?.some((one) => phrases.has(one)) === true
  );
}

/** None, if the versions rule the bug out. An earlier release of the log can have left the damage at which a later one exits. */
export function cluesOfBug(id: string, signature: Signature, situation: Situation): Clue[] {
  const {reported = {}, shownBy = []} = BUG_TRAITS[id] ?? {};
  const {releases, possibleReleases} = situation;
  const {exitsOn} = signature;
  // Many causes lead to one state, so it says something about a bug only together with the release.
  const clues = withConditions(
    cluesOf(situation, signature, reported, true),
    releases.length > 0 ? shownBy : [],
    situation,
  );
  if (clues.length === 0) return [];
  const affected = affectedBy(id);
  const hasBug = (release: string): boolean => affected.includes(modelOf(release)) || exitsOn === minorOf(release);
  if (possibleReleases.length > 0 && !possibleReleases.some(hasBug)) return [];
  const writers = [...affected, ...(exitsOn === undefined ? [] : [`${exitsOn}.0`])];
  const isOccasion = hasOccasion(id, situation);
  return clues
    .filter(
      ({sample: {firstRelease}}) => firstRelease === undefined || writers.some((one) => isSince(one, firstRelease)),
    )
    .map((clue) => {
      const release = releaseAt(situation, clue.sample);
      const isOnBug = release !== undefined && hasBug(release);
      const isRare = isOnBug && affected.length <= FEW_RELEASES_MAX && !clue.isCommon;
      const isExpected = isOccasion && (isOnBug || release === undefined);
      // The errors of clients mostly have ordinary reasons, on every release.
      const isSign = isExit(clue.sample) || clue.weight >= WEIGHTS.decisive;
      const isCorroborated = isSign ? isRare || isExpected : isExpected && !clue.isCommon;
      return isCorroborated ? {...clue, isCorroborated, isCommon: false} : clue;
    });
}
