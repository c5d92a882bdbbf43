// tools/docs/plan-tables.ts: the tables of docs/plans.md, made from the schema of plans, the table of defaults in it, and the lists of states and failpoints.

import {AWAITED_STATES} from '../../cluster/evidence/awaited-states.ts';
import type {SchemaNode} from '../../cluster/setup/problems.ts';
import {allowedBy, inputSchemaOf} from '../../cluster/setup/problems.ts';
import {describeReleases} from '../../library/file/release-range.ts';
import {planSchema} from '../../scenarios/plan/plan.ts';
import {CONSTRAINTS} from '../../scenarios/search/constraints.ts';
import {FAILPOINTS} from '../../server-core/release/failpoints.ts';
import {isIn} from '../../server-core/release/ledger/release-set.ts';
import {PLAYABLE_MINORS, releasesOf} from '../../server-core/release/released.ts';
import {code, type Sections, tableOf} from './markdown.ts';

/** Settings that have no row: the page describes them together, or they matter only to etcdsim's own generators. */
const WITHOUT_ROW =
  /^(world\.|traffic\.(weights\.|randomCall)|experiments\.|(planVersion|faults|requests|steps|subset|history)$)/;

/** Kinds that the page only names. serve.md explains these faults, and few plans need these steps. */
const PROGRAM_FAULTS = [
  'compact',
  'expire-leases',
  'pause-client',
  'cut-connections',
  'delay-request',
  'lose-response',
  'silence-member',
  'refuse-streams',
  'expire-tokens',
  'fill-quota',
];
const RARE_STEPS = [
  'migrate',
  'backup-save',
  'backup-restore',
  'spend-revisions',
  'damage-value',
  'wait-corrupt-alarm',
  'read-history',
  'audit',
];

/** The sections of the page. */
export function planSections(): Sections {
  const schema = inputSchemaOf(planSchema);
  return {
    settings: settingsTable(schema),
    faults: kindsTable(schema.properties?.['faults'], 'kind', PROGRAM_FAULTS),
    'program-faults': [namesLine(PROGRAM_FAULTS)],
    steps: kindsTable(schema.properties?.['steps'], 'kind', RARE_STEPS),
    'rare-steps': [namesLine(RARE_STEPS)],
    calls: kindsTable(schema.properties?.['requests']?.items?.properties?.['calls'], 'op'),
    constraints: tableOf(
      ['what', 'why', 'a known bug'],
      CONSTRAINTS.map(({what, why, bug}) => [what, why, bug === undefined ? '' : `\`${bug}\``]),
    ),
    states: tableOf(
      ['state', 'meaning'],
      Object.entries(AWAITED_STATES).map(([name, meaning]) => [`\`${name}\``, meaning]),
    ),
    failpoints: failpointsTable(),
  };
}

const namesLine = (names: readonly string[]): string => `${names.map(code).join(', ')}.`;

function settingsTable(schema: SchemaNode): string[] {
  return tableOf(['setting', 'default', 'meaning'], settingsBelow(schema, ''));
}

/** A row for each setting that has no settings of its own. */
function settingsBelow({properties = {}, required = []}: SchemaNode, place: string): string[][] {
  return Object.entries(properties).flatMap(([name, node]) => {
    const at = `${place}${name}`;
    const {description = ''} = node;
    if (node.properties !== undefined) return settingsBelow(node, `${at}.`);
    if (WITHOUT_ROW.test(at)) return [];
    const usual = required.includes(name)
      ? 'required'
      : node.default === undefined
        ? 'none'
        : `\`${JSON.stringify(node.default)}\``;
    return [
      [`\`${at}\``, usual, node.enum === undefined ? description : `${description}. The value is ${allowedBy(node)}`],
    ];
  });
}

/** A row for each kind of fault, step or call, with its fields. */
function kindsTable(list: SchemaNode | undefined, kind: string, omitted: readonly string[] = []): string[] {
  const kinds = (list?.items?.oneOf ?? []).filter((node) => !omitted.includes(String(node.properties?.[kind]?.const)));
  const rows = kinds.map(({properties = {}, required = [], description = ''}) => {
    const fields = Object.entries(properties)
      .filter(([name]) => ![kind, 'atUs', 'label', 'durationUs', 'target', 'when'].includes(name))
      .map(([name]) => `\`${name}\`${required.includes(name) ? '' : '?'}`);
    return [`\`${String(properties[kind]?.const)}\``, fields.join(', '), description];
  });
  return tableOf([kind, 'fields', 'what happens'], rows);
}

/** A row for each set of releases, with the failpoints that its binaries have. */
function failpointsTable(): string[] {
  const names = new Map<string, string[]>();
  for (const [name, set] of Object.entries(FAILPOINTS)) {
    const releases = describeReleases(PLAYABLE_MINORS.flatMap(releasesOf).filter((release) => isIn(set, release)));
    names.set(releases, [...(names.get(releases) ?? []), code(name)]);
  }
  return tableOf(
    ['failpoints', 'in the binaries of'],
    [...names].map(([releases, list]) => [list.join(', '), releases]),
  );
}
