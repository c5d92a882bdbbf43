// deployment/plan/shell/manager-functions.ts: chooses the file of managers/ that asks, stops and starts the member on this machine.
//
// Each manager has knows_member, which only reads, and member_log, has_stopped and stop_member. start_member and
// start_changed do not wait until the member serves. own_settings prints its configuration, if the manager can show that.

import {word} from '../lines.ts';
import {parkedPathOf} from '../manager.ts';
import type {Manager} from '../site.ts';
import {type Functions, readFunctions} from './functions.ts';

/** A start that succeeds writes more lines, so the error of an earlier one is no longer among them. */
const LOG_LINES = '60';

const read = (names: readonly string[], values: Readonly<Record<string, string>> = {}): Functions =>
  readFunctions(
    names.map((name) => `managers/${name}.sh`),
    {LOG_LINES, ...values},
  );

/** `count`: of the members, or a word of the shell for that number. */
export function managerFunctions(manager: Manager, count: number | string, stopsAll: boolean): Functions {
  switch (manager.kind) {
    case 'systemd':
      return read(['systemd']);
    case 'static-pod':
      return read(['static-pod'], {MANIFEST: word(manager.manifest), PARKED: word(parkedPathOf(manager))});
    case 'compose':
      return read(['compose']);
    case 'container':
      return read(['container'], {ENGINE: manager.engine});
    case 'stateful-set':
      return read(['stateful-set', stopsAll ? 'all-pods' : 'one-pod'], {
        KUBECTL: `kubectl -n ${manager.namespace === undefined ? '"$namespace"' : word(manager.namespace)}`,
        SET: word(manager.name),
        COUNT: `${count}`,
      });
    // No plan is printed for these managers, because none was tried with them.
    case 'embedded':
    case 'other':
      return {};
  }
}

/** Otherwise, the operator types the settings when a step asks for the start. */
export const showsSettings = (manager: Manager): boolean => 'own_settings' in managerFunctions(manager, 1, true);
