// base/testing/setup.ts: runs before each test file. Property tests draw the same inputs every time, so that a commit does not fail by chance.
import * as fc from 'fast-check';
import {inject} from 'vitest';

declare module 'vitest' {
  interface ProvidedContext {
    /** The seed of fast-check; see vitest.config.ts. */
    propertySeed: number;
  }
}

fc.configureGlobal({seed: inject('propertySeed')});
