// cli/options/check-names.ts: the values of `check --format` and `--model`, apart from the command so that the help can list them quickly.
import type {HistoryFormat, HistoryModel} from '../../checkers/check-history.ts';

export const FORMATS: readonly (HistoryFormat | 'auto')[] = ['auto', 'jepsen', 'porcupine-kv', 'etcdsim'];
export const MODELS: readonly HistoryModel[] = ['register', 'kv', 'kv-whole', 'etcd'];
