// commands/fidelity/disk/faults-page.ts: the text of docs/disk-faults.md.
import type {CellResult, DiskFailure, Phase} from './cells.ts';
import {PHASES} from './cells.ts';
import type {CheckResult} from './checks.ts';
import type {DiskPart} from './places.ts';

/** What one phase has shown. */
interface ShownCell {
  readonly phase: Phase;
  readonly result: CellResult;
  /** What a real member does on the same files. */
  readonly found: CellResult | undefined;
  readonly isConfirmed: boolean | undefined;
}

interface ShownRow {
  readonly part: DiskPart;
  readonly failure: DiskFailure;
  readonly cells: readonly ShownCell[];
}

const FAILURE_TEXTS: Partial<Record<DiskFailure, string>> = {
  'one flipped byte': 'one byte has changed',
  'all sectors flipped': 'a byte of each sector has changed',
  torn: 'only the beginning of a sector is written',
  lost: 'written sectors keep their old content',
  misdirected: 'sectors are written to another place of the file',
  corrupt: 'a byte of each written sector changes',
  'corrupt-read': 'a byte of each sector that is read changes',
  'stale-read': 'reads return an older content',
  'ignored fsync': 'fsync does nothing',
};

const HEADS: Readonly<Record<Phase, string>> = {
  'while stopped': 'while it is stopped',
  start: 'while it starts',
  writes: 'during writes',
  defragmentation: 'during defragmentation',
  'received snapshot': 'while it receives a snapshot',
};

/** How the last start ended. Only this can be compared: what happened before is not in the files. */
export const endOf = ({outcome}: CellResult): string =>
  outcome === 'exits' || outcome === 'forgot' || outcome === 'wrong' || outcome === 'hangs' ? outcome : 'runs';

/** Without what differs from one directory to another: paths, pages, indexes, ids. */
const general = (message: string): string =>
  message
    .replace(/\/\S*\/member\//, '')
    .replace(/[0-9a-f]{16}(-[0-9a-f]{16})?/g, '…')
    .replace(/\b\d{1,20}\b/g, 'N');

/** Messages get a number when they occur first. */
class Messages {
  readonly texts: string[] = [];

  numberOf(message: string): number {
    const text = general(message);
    if (!this.texts.includes(text)) this.texts.push(text);
    return this.texts.indexOf(text) + 1;
  }
}

function describe({outcome, message}: CellResult, messages: Messages): string {
  const number = message === undefined ? '' : ` [${messages.numberOf(message)}]`;
  const first = message === undefined ? '' : `exits${number}, then `;
  switch (outcome) {
    case 'unreached':
      return '';
    case 'unharmed':
      return 'no effect';
    case 'repaired':
      return 'repaired';
    case 'restarts':
      return `exits${number}, then runs`;
    case 'exits':
      return `does not start${number}`;
    case 'forgot':
      return `${first}**runs without acknowledged writes**`;
    case 'wrong':
      return `${first}**returns wrong values**`;
    case 'hangs':
      return `${first}**runs, but accepts no writes**`;
    default:
      return outcome satisfies never;
  }
}

function cellText({result, found, isConfirmed}: ShownCell, messages: Messages): string {
  if (isConfirmed === undefined || found === undefined) return describe(result, messages);
  if (!isConfirmed) return `${describe(found, messages)} (simulated: ${describe(result, messages)})`;
  // bbolt has more messages for damaged pages than the simulation.
  return `${describe(result.outcome === 'exits' ? found : result, messages)} ✓`;
}

export interface DiskFaultTable {
  readonly release: string;
  readonly rows: readonly ShownRow[];
  readonly checks: readonly CheckResult[];
  /** Real members have started on the same files. */
  readonly isCompared: boolean;
}

const checkLines = (checks: readonly CheckResult[]): string[] => [
  '',
  '## Corruption checks',
  'bbolt has checksums for its meta pages only, so a damaged value is returned as it is. Checks that compare members notice it; they are off by',
  'default ([etcd documentation](https://etcd.io/docs/latest/op-guide/data_corruption/)). Here one of three members has a damaged value:',
  '',
  '| flags | that member |',
  '|---|---|',
  ...checks.map(({flags, verdict}) => `| ${flags === 'none' ? flags : `\`${flags}\``} | ${verdict} |`),
];

/** The whole page, or a part of it. */
export function diskFaultPage({release, rows, checks, isCompared}: DiskFaultTable): string {
  const messages = new Messages();
  const tables = [...new Set(rows.map(({part}) => part))].flatMap((part) => {
    const own = rows.filter((row) => row.part === part && row.cells.some(({result}) => result.outcome !== 'unreached'));
    const phases = PHASES.filter((phase) =>
      own.some(({cells}) => cells.some((cell) => cell.phase === phase && cell.result.outcome !== 'unreached')),
    );
    const lines = own.map(({failure, cells}) => {
      const texts = phases.map((phase) => {
        const cell = cells.find((one) => one.phase === phase);
        return cell === undefined ? '' : cellText(cell, messages);
      });
      return `| ${[FAILURE_TEXTS[failure] ?? failure, ...texts].join(' | ')} |`;
    });
    const head = ['failure', ...phases.map((phase) => HEADS[phase])];
    return ['', `## ${part}`, `| ${head.join(' | ')} |`, `|${'---|'.repeat(head.length)}`, ...lines];
  });
  const tried = rows.flatMap(({cells}) => cells.filter(({isConfirmed}) => isConfirmed !== undefined));
  const confirmed = tried.filter(({isConfirmed}) => isConfirmed === true);
  const comparison = `✓: real etcd ${release} does the same when it starts on the files that are left (${confirmed.length} of ${tried.length} cells that were tried).`;
  return [
    '# Disk faults',
    '',
    `What a member of etcd ${release} does when its disk fails. It is alone in its cluster, so no other member replaces what it`,
    'has lost; only for received snapshots there are three. After the failure the machine loses power, and the member starts again without faults.',
    'A cell is empty if the member does nothing there in that phase.',
    ...(isCompared ? [comparison] : []),
    '',
    `<!-- Made by \`bin/etcdsim disk-faults --real-time ${release}=PATH --write\`; do not edit. -->`,
    ...tables,
    ...(checks.length === 0 ? [] : checkLines(checks)),
    '',
    '## Messages',
    ...messages.texts.map((text, index) => `${index + 1}. \`${text.replaceAll('`', "'")}\``),
    '',
  ].join('\n');
}
