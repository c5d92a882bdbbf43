// base/host/package-root.ts: the folder of the checkout, or of the installed package, whose code is all in dist/.
export const ROOT: URL = new URL(import.meta.url.endsWith('.ts') ? '../../' : '../', import.meta.url);
