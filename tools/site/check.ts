// tools/site/check.ts: reads the site of `npm run tool -- site` in Chromium: its search, its button to copy, each link of its reports, and each page on a phone.
// `--pictures FOLDER` also saves screenshots there.
import {once} from 'node:events';
import {existsSync, readFileSync} from 'node:fs';
import {createServer} from 'node:http';
import {extname, join, normalize} from 'node:path';
import {parseArgs} from 'node:util';
import {chromium, type Page} from 'playwright-core';
import {assert} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {findChromium} from '../../base/testing/outside.ts';
import {EXIT_OK, EXIT_VIOLATION} from '../../cli/exit-code.ts';
import {CHAPTERS} from '../docs/contents.ts';
import {runTool} from '../run-tool.ts';
import {SITE, sitePathOf} from './pages.ts';

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
};
const LAPTOP = {width: 1366, height: 800};
const PHONE = {width: 390, height: 800};
const REPORT_COUNT = 5;
/** A report draws itself with a script, so an empty page means that this has failed. */
const REPORT_LENGTH_MIN = 200;

const server = createServer(({url = '/'}, response) => {
  const path = join(SITE, normalize(url.replace(/\?.*/, '').replace(/\/$/, '/index.html')));
  if (!existsSync(path)) return void response.writeHead(404).end();
  response.writeHead(200, {'content-type': TYPES[extname(path)] ?? 'text/plain'}).end(readFileSync(path));
});

class Reader {
  readonly problems: string[] = [];
  private readonly page: Page;
  private readonly origin: string;
  private readonly pictures: string | undefined;

  constructor(page: Page, origin: string, pictures: string | undefined) {
    this.page = page;
    this.origin = origin;
    this.pictures = pictures;
    page.on('pageerror', ({message}) => this.problems.push(`${page.url()}: ${message}`));
    // Chromium reports a shape that it cannot draw, such as a bar of negative height, only here.
    page.on('console', (line) => line.type() === 'error' && this.problems.push(`${page.url()}: ${line.text()}`));
    page.on('response', (response) => response.status() === 404 && this.problems.push(`${response.url()} is missing`));
  }

  /** The site must work without a network. */
  async stayOffline(): Promise<void> {
    await this.page.route(
      ({origin}) => origin !== this.origin,
      (route) => {
        this.problems.push(`${this.page.url()} loads ${route.request().url()}`);
        return route.abort();
      },
    );
  }

  async search(words: string, wanted: string): Promise<void> {
    const {page} = this;
    await page.goto(this.origin, {waitUntil: 'networkidle'});
    await this.picture('home');
    await page.click('#local-search button');
    await page.fill('#localsearch-input', words);
    const result = page.locator(`.VPLocalSearchBox a[href*="${wanted}"]`).first();
    await result.waitFor();
    await this.picture('search');
    await result.click();
    await page.waitForURL(`**/${wanted}.html*`);
  }

  async openReports(): Promise<void> {
    const {page} = this;
    for (let at = 0; at < REPORT_COUNT; at++) {
      await page.goto(`${this.origin}/docs/reports.html`, {waitUntil: 'networkidle'});
      await page.getByRole('link', {name: 'Open this report'}).nth(at).click();
      await page.waitForURL('**/reports/*/index.html');
      await this.followLinks(page.url());
    }
  }

  /** Opens the page and, in turn, all files to which it leads. Links to other hosts stay closed. */
  private async followLinks(first: string): Promise<void> {
    const {page} = this;
    const urls = new Set([first]);
    for (const url of urls) {
      const response = await page.goto(url);
      if (response?.ok() !== true || !url.endsWith('.html')) continue;
      // The page's data is in a script, which textContent would count.
      const length = await page.evaluate<number>('document.body.innerText.length');
      if (length < REPORT_LENGTH_MIN) this.problems.push(`${url} is empty`);
      for (const href of await page.evaluate<string[]>('[...document.links].map(({href}) => href)')) {
        const [file = '', id] = href.split('#');
        if (href.startsWith('blob:')) await this.download(href);
        else if (file === url && id !== undefined && (await page.locator(`[id="${id}"]`).count()) === 0)
          this.problems.push(`${href} is missing`);
        else if (file.startsWith(`${this.origin}/`)) urls.add(file);
      }
    }
    console.log(`${new URL(first).pathname}: opened ${urls.size} files`);
  }

  private async download(href: string): Promise<void> {
    const {page} = this;
    const [download] = await Promise.all([page.waitForEvent('download'), page.click(`a[href="${href}"]`)]);
    const failure = await download.failure();
    if (failure !== null) this.problems.push(`${page.url()}: ${download.suggestedFilename()}: ${failure}`);
  }

  /** The button of an example copies its command, and neither the prompt nor the output. */
  async copyExample(): Promise<void> {
    const {page} = this;
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await page.goto(this.origin, {waitUntil: 'networkidle'});
    const block = page.locator('div[class*="language-"]', {hasText: '$ etcdsim'}).first();
    const [command = ''] = ((await block.locator('code').textContent()) ?? '').split('\n');
    await block.hover();
    await block.locator('button.copy').click();
    await block.locator('button.copied').waitFor();
    const copied = await page.evaluate<string>('navigator.clipboard.readText()');
    if (`$ ${copied}` !== command) this.problems.push(`the button of '${command}' copies '${copied}'`);
  }

  async readAll(name: string, size: typeof PHONE): Promise<void> {
    const {page} = this;
    await page.setViewportSize(size);
    for (const path of CHAPTERS.flatMap(({pages}) => pages)) {
      await page.goto(`${this.origin}/${sitePathOf(path).replace(/\.md$/, '.html')}`);
      const width = await page.evaluate<number>('document.documentElement.scrollWidth');
      if (width > size.width) this.problems.push(`${path} is ${width} pixels wide on a ${name}`);
      await this.picture(`${name}-${path.replaceAll(/\W/g, '-')}`);
    }
  }

  private async picture(name: string): Promise<void> {
    if (this.pictures !== undefined) await this.page.screenshot({path: join(this.pictures, `${name}.png`)});
  }
}

await runTool('site-check', async () => {
  const {pictures} = parseArgs({options: {pictures: {type: 'string'}}}).values;
  const executablePath = findChromium();
  if (executablePath === undefined) throw new InputError('Chromium is not on the PATH');
  if (!existsSync(SITE)) throw new InputError('there is no site; run: npm run tool -- site');
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = server.address();
  assert(typeof address === 'object' && address !== null, 'the server has a port');
  const browser = await chromium.launch({executablePath});
  try {
    const reader = new Reader(await browser.newPage({viewport: LAPTOP}), `http://127.0.0.1:${address.port}`, pictures);
    await reader.stayOffline();
    await reader.search('ptrace', 'how-it-works');
    await reader.copyExample();
    await reader.openReports();
    if (pictures !== undefined) await reader.readAll('laptop', LAPTOP);
    await reader.readAll('phone', PHONE);
    console.log(reader.problems.join('\n') || 'The search, the reports and all pages work without a network.');
    return reader.problems.length === 0 ? EXIT_OK : EXIT_VIOLATION;
  } finally {
    await browser.close();
    server.close();
  }
});
