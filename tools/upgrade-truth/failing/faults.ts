// tools/upgrade-truth/failing/faults.ts: gives a script the faults of faults.sh, and reads which of them have occurred.
import {existsSync, mkdirSync, readFileSync} from 'node:fs';
import {join} from 'node:path';
import {MANAGERS} from '../managers.ts';

/** What the clusters of one course share. */
export interface Sweep {
  /** A folder with an empty file for each fault that has occurred. */
  readonly tried: string;
  /** Only one of so many faults is tried, and always the same ones. */
  readonly sample: number;
  /** A definition that takes the place of a function of the script, and that the trial must notice. */
  readonly mistake?: string;
}

const TOOLS = ['etcdctl', 'etcdutl', ...MANAGERS];

/** Every word that is a program counts, so a command that is added to the script needs no entry here. */
export function withFaults(script: string, {mistake = ''}: Sweep): string {
  const lines = script.trimEnd().split('\n').toSpliced(-1, 0, mistake);
  const words = new Set(lines.filter((line) => !/^ *#/.test(line)).flatMap((line) => line.match(/[a-z]\w+/g) ?? []));
  const programs = [...words].filter((word) => TOOLS.includes(word) || existsSync(join('/usr/bin', word)));
  const starts = lines.flatMap((line, at) => /^\w+(?=\(\) )/.exec(line)?.map((name) => `[${name}]=${at + 1}`) ?? []);
  const faults = readFileSync(join(import.meta.dirname, 'faults.sh'), 'utf8');
  const added = [`programs=(${programs.join(' ')})`, `declare -A first_line=(${starts.join(' ')})`, faults];
  return lines.toSpliced(-1, 0, ...added).join('\n');
}

export class Faults {
  private readonly folder: string;
  private readonly sweep: Sweep;

  constructor(folder: string, sweep: Sweep) {
    this.folder = folder;
    this.sweep = sweep;
    mkdirSync(folder, {recursive: true});
  }

  /** In this cluster, in their order. */
  get fired(): string[] {
    const file = join(this.folder, 'fired');
    return existsSync(file) ? readFileSync(file, 'utf8').trimEnd().split('\n') : [];
  }

  /** For the script. `phase`: empty if nothing is to fail. */
  variables(phase: string, isRefused: boolean): Record<string, string> {
    return {
      FAULTS_OWN: this.folder,
      FAULTS_TRIED: this.sweep.tried,
      FAULTS_SAMPLE: `${this.sweep.sample}`,
      FAULTS_PHASE: phase,
      FAULTS_IS_REFUSED: isRefused ? 'yes' : '',
      // Each attempt of such a command can ask a member that is down, and wait so long.
      ETCDCTL_COMMAND_TIMEOUT: isRefused ? '2s' : '8s',
    };
  }
}
