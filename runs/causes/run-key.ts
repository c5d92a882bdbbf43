// runs/causes/run-key.ts: the name of a failed run within its campaign.
interface Run {
  readonly scenario: string;
  readonly release?: string | undefined;
  readonly seed: number;
  readonly replayOf?: string | undefined;
}

export const keyOfRun = ({scenario, release = '', seed, replayOf = ''}: Run): string =>
  `${scenario} ${release} ${seed} ${replayOf}`.trimEnd();
