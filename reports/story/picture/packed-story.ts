// reports/story/picture/packed-story.ts: the data of the page in less space: a state has only what changed since the previous one of the member,
// and logs are runs of equal terms. Some stories have hundreds of states.
import type {MemberState, Picture, Story} from '../story.ts';

type PackedLog = Omit<MemberState['log'], 'terms'> & {
  readonly runs: readonly (readonly [term: number, count: number])[];
};
type FullState = Omit<MemberState, 'log'> & {readonly log: PackedLog};
type PackedState = Pick<FullState, 'member'> & Partial<FullState>;
export type PackedStory = Omit<Story, 'picture'> & {
  readonly picture: Omit<Picture, 'states'> & {readonly states: readonly PackedState[]};
};

export function packStory(story: Story): PackedStory {
  const last = new Map<string, FullState>();
  const states = story.picture.states.map(({log: {terms, ...log}, ...state}) => {
    const full = {...state, log: {...log, runs: runsOf(terms)}};
    const packed = changes(last.get(state.member), full);
    last.set(state.member, full);
    return packed;
  });
  return {...story, picture: {...story.picture, states}};
}

export function unpackStory(story: PackedStory): Story {
  const last = new Map<string, FullState>();
  const states = story.picture.states.map((packed) => {
    // The first state of a member is complete.
    const full = {...last.get(packed.member), ...packed} as FullState;
    last.set(packed.member, full);
    const {runs, ...log} = full.log;
    return {...full, log: {...log, terms: runs.flatMap(([term, count]) => new Array<number>(count).fill(term))}};
  });
  return {...story, picture: {...story.picture, states}};
}

function changes(before: FullState | undefined, state: FullState): PackedState {
  if (before === undefined) return state;
  const isNew = ([key, value]: [string, unknown]) =>
    JSON.stringify(value) !== JSON.stringify(before[key as keyof FullState]);
  return {...Object.fromEntries(Object.entries(state).filter(isNew)), member: state.member};
}

function runsOf(terms: readonly number[]): [number, number][] {
  const runs: [number, number][] = [];
  for (const term of terms) {
    const last = runs.at(-1);
    if (last?.[0] === term) last[1]++;
    else runs.push([term, 1]);
  }
  return runs;
}
