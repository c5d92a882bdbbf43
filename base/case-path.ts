// base/case-path.ts: tells the path of a case file from the name of a scenario. Commands and results accept both.

/** Does this name a case file, and not a scenario? */
export const isCasePath = (name: string): boolean =>
  /\.(ts|mts|js|mjs|ya?ml|json)(#\d+)?$/i.test(name) || /[/\\]/.test(name);

const SHIPPED = /(?:^|[/\\])scenarios[/\\]cases[/\\]([^/\\]+)\.case\.(?:ts|yaml)(#\d+)?$/;

/**
 * How a report names a scenario or case. A shipped case has the name of its file without the ending, because its path
 * only says where etcdsim is installed. Records, states and JSON keep the path.
 */
export function listedName(scenario: string): string {
  const [, name, number = ''] = SHIPPED.exec(scenario) ?? [];
  return name === undefined ? scenario : name + number;
}

const INSTALLED = /(?:^|[/\\])node_modules[/\\]etcdsim[/\\]scenarios[/\\]cases[/\\]/;
/** From this file in a checkout, and from the bundle in dist/. */
const OWN_FOLDER = '../scenarios/cases/';

/**
 * The argument for `run` in this folder. A user's case can have the path of a shipped one in another project, and then
 * keeps it. `folder` is undefined in a browser.
 */
export function argumentFor(scenario: string, folder: string | undefined): string {
  if (!SHIPPED.test(scenario)) return scenario;
  const urlOf = (path: string): string => path.split(/[/\\]/).map(encodeURIComponent).join('/');
  const pathIn = (url: URL): string => decodeURIComponent(url.pathname);
  const isOwn = (from: string): boolean =>
    pathIn(new URL(urlOf(scenario), `file:///${urlOf(from).replace(/^\//, '')}/`)).startsWith(
      pathIn(new URL(OWN_FOLDER, import.meta.url)),
    );
  return INSTALLED.test(scenario) || (folder !== undefined && isOwn(folder)) ? listedName(scenario) : scenario;
}
