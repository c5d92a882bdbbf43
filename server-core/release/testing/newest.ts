// server-core/release/testing/newest.ts: the newest patches, for tests that must not change with each new one.
import {newestOf} from '../released.ts';

export const NEWEST_35 = newestOf('3.5');
export const NEWEST_36 = newestOf('3.6');
export const NEWEST_37 = newestOf('3.7');
