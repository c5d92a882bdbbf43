// Each kind of command that etcdsim prints is taken from a real output, and works in a shell.
import {rmSync} from 'node:fs';
import {afterAll, test} from 'vitest';
import {Terminal} from './testing/terminal.ts';
import {ON_MODEL} from './treatments.ts';

const terminal = new Terminal();
afterAll(() => rmSync(terminal.folder, {recursive: true}));

test.each(Object.entries(ON_MODEL))('%s', (_kind, treatment) => terminal.expectToWork(treatment));
