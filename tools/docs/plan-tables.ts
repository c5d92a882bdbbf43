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
import {type Sections, tableOf} from './markdown.ts';

/** The sections of the page. */
export function planSections(): Sections {
  const schema = inputSchemaOf(planSchema);
  return {
    settings: settingsTable(schema),
    faults: kindsTable(schema.properties?.['faults']),
    steps: kindsTable(schema.properties?.['steps']),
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

function settingsTable(schema: SchemaNode): string[] {
  return tableOf(['setting', 'values', 'default', 'meaning'], settingsBelow(schema, ''));
}

/** A row for each setting that has no settings of its own. */
function settingsBelow({properties = {}, required = []}: SchemaNode, place: string): string[][] {
  return Object.entries(properties).flatMap(([name, node]) => {
    const at = `${place}${name}`;
    const {description = ''} = node;
    if (node.properties !== undefined) return settingsBelow(node, `${at}.`);
    const usual = required.includes(name)
      ? 'required'
      : node.default === undefined
        ? 'none'
        : `\`${JSON.stringify(node.default)}\``;
    return [[`\`${at}\``, valuesOf(node), usual, description === '' ? `weight of \`${name}\` requests` : description]];
  });
}

function valuesOf(node: SchemaNode): string {
  const words = allowedBy(node);
  return words
    .replace('a whole number from ', '')
    .replace('a string such as ', 'as in ')
    .replace('an object {…}', 'numbers or texts by name');
}

/** A row for each kind of fault, step or call, with its fields. */
function kindsTable(list: SchemaNode | undefined, kind = 'kind'): string[] {
  const rows = (list?.items?.oneOf ?? []).map(({properties = {}, required = [], description = ''}) => {
    const fields = Object.entries(properties)
      .filter(([name]) => ![kind, 'atUs', 'label', 'durationUs', 'target', 'when'].includes(name))
      .map(([name]) => `\`${name}\`${required.includes(name) ? '' : '?'}`);
    return [`\`${String(properties[kind]?.const)}\``, fields.join(', '), description];
  });
  return tableOf([kind, 'fields', 'what happens'], rows);
}

const failpointsTable = (): string[] =>
  tableOf(
    ['failpoint', 'in the binaries of'],
    Object.entries(FAILPOINTS).map(([name, set]) => {
      const releases = PLAYABLE_MINORS.flatMap(releasesOf).filter((release) => isIn(set, release));
      return [`\`${name}\``, describeReleases(releases)];
    }),
  );
