// cluster/protocol/generator/setting-names.ts: the names of the settings of settings.ts, apart from it so that the help can list them quickly.

export const SETTING_NAMES = [
  'defaults',
  'small quota',
  'simple tokens',
  'JWT',
  'periodic compaction',
  'compaction by revision',
  'v2 API',
  'users of the v2 API',
  'data of the minor before',
] as const;

export type SettingName = (typeof SETTING_NAMES)[number];
