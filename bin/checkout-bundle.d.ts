// bin/checkout-bundle.d.ts: the types of checkout-bundle.js, which must load before Node strips types.
export const BUNDLE: string;
export const CONTENTS: string;
export function stampOf(path: string): string;
export function bundledPrograms(): Readonly<Record<string, string>> | undefined;
