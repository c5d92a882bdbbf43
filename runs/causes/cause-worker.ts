// runs/causes/cause-worker.ts: a thread or process that replays earlier failures, and finds and explains causes.
import {serve} from '../../base/host/pool-worker.ts';
import {doCauseTask} from './tasks.ts';

serve(doCauseTask);
