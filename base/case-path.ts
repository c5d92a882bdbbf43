// base/case-path.ts: commands and results name scenarios and case files in the same place.

/** Does this name a case file, and not a scenario? */
export const isCasePath = (name: string): boolean =>
  /\.(ts|mts|js|mjs|ya?ml|json)(#\d+)?$/i.test(name) || /[/\\]/.test(name);
