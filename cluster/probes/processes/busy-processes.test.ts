// A member that no release has: one that never comes to rest.
import {describe, expect, test} from 'vitest';
import {Inspector} from '../../../sim/inspection.ts';
import {BusyProcesses} from './busy-processes.ts';

const frame = (name) => ({name, file: 'a.go', line: 1});
const goroutine = (createdBy, name, isWaiting) => ({
  createdBy: frame(createdBy),
  isWaiting,
  stack: () => [frame(name)],
});

function portWith(goroutines) {
  const machine = {name: 'm1', inspector: new Inspector()};
  machine.inspector.process = {goroutines: () => goroutines};
  const kernel = {eventCount: 0, nowUs: 0};
  const recorder = {operations: [], calls: []};
  return {machines: {machine: () => machine}, sim: {kernel}, recorder, nowUs: () => kernel.nowUs, place: () => ({})};
}

describe('processes that are busy', () => {
  function watched(heartbeatUs = 100_000) {
    const port = portWith([goroutine('mvcc.New', 'mvcc.spin', false), goroutine('mvcc.New', 'mvcc.idle', true)]);
    return {port, busy: new BusyProcesses({port, members: {everyone: [{name: 'm1'}]}, waits: {heartbeatUs}})};
  }
  const MANY_EVENTS = 2 ** 18;

  test('end the run, with the stack of the goroutine that spins', () => {
    const {port, busy} = watched();
    port.sim.kernel.eventCount = MANY_EVENTS;
    expect(busy.hasFinding()).toBe(true);
    expect(busy.findings).toMatchObject([{rule: 'never-at-rest', stack: expect.stringContaining('mvcc.spin')}]);
    expect(busy.findings[0].stack).not.toContain('mvcc.idle');
  });

  test('may work more for more requests', () => {
    const {port, busy} = watched();
    port.sim.kernel.eventCount = MANY_EVENTS;
    port.recorder.operations.length = 1_000;
    expect(busy.hasFinding()).toBe(false);
  });

  test('and for more heartbeats', () => {
    const {port, busy} = watched(1_000);
    port.sim.kernel.eventCount = MANY_EVENTS;
    expect(busy.hasFinding()).toBe(false);
  });

  test('give no verdict about etcd if they only take CPU time', () => {
    const {port, busy} = watched();
    for (let seconds = 0; seconds <= 60; seconds++) port.machines.machine().inspector.onCpuSecond();
    expect(busy.hasFinding()).toBe(true);
    expect(busy.findings).toMatchObject([{rule: 'too-busy-to-simulate', kind: 'unknown'}]);
  });
});
