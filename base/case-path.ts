// base/case-path.ts: tells the path of a case file from the name of a scenario. Commands and results accept both.

/** Does this name a case file, and not a scenario? */
export const isCasePath = (name: string): boolean =>
  /\.(ts|mts|js|mjs|ya?ml|json)(#\d+)?$/i.test(name) || /[/\\]/.test(name);
