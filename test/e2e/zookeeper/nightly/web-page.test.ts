import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Browser, type ViewportOptions } from '../../../support/browser.ts';
import type { LocalEnsemble } from '../../../support/local-ensemble/ensemble.ts';
import { createEntrypointLaunch, getTestZooKeeperHome, startMembers } from '../../../support/real-members.ts';

const chromium = spawnSync(join(import.meta.dirname, '../../../../scripts/fetch-tool'), ['chromium'], {
  encoding: 'utf8',
});
if (chromium.status !== 0)
  process.stderr.write(`SKIPPED: no browser to open the page in: ${chromium.stderr}\n`);
/** The directory in which the tests save their screenshots. If the variable is not set, no screenshots are saved. */
const screenshotDir = process.env['ZK_ENTRYPOINT_TEST_PICTURES'];

/** Settings that make every member report the same configuration problem (ZK-CLIENT-002). */
const ONE_FINDING = { ZK_MAX_CLIENT_CNXNS: '0', POD_NAME: 'zk-0' };

const PHONE_WIDTH = 360;
const VIEWPORTS: readonly (ViewportOptions & { readonly name: string })[] = [
  { name: 'a phone in dark mode', width: PHONE_WIDTH, colorScheme: 'dark' },
  { name: 'a desktop in light mode', width: 1_100, colorScheme: 'light' },
];

/**
 * A browser script that returns the texts whose contrast is below the WCAG 1.4.3 minimum of 4.5:1, and the number of
 * texts that it checked.
 */
const CHECK_CONTRAST = `(() => {
  const rgb = (text) => text.match(/[\\d.]+/g).map(Number);
  const luminance = (color) => {
    const [r, g, b] = rgb(color).slice(0, 3).map((each) => each / 255)
      .map((each) => (each <= 0.04045 ? each / 12.92 : ((each + 0.055) / 1.055) ** 2.4));
    return 0.2126 * r + 0.7152 * g + 0.0722 * b;
  };
  const findBackground = (node) => {
    for (let at = node; at; at = at.parentElement) {
      const { backgroundColor } = getComputedStyle(at);
      if ((rgb(backgroundColor)[3] ?? 1) > 0) return backgroundColor;
    }
    return 'rgb(255, 255, 255)';
  };
  const texts = [...document.body.querySelectorAll('*')].filter((node) =>
    [...node.childNodes].some((child) => child.nodeType === 3 && child.data.trim() !== ''));
  const poor = texts.filter((node) => {
    const [one, other] = [luminance(getComputedStyle(node).color), luminance(findBackground(node))].sort((a, b) => b - a);
    return (one + 0.05) / (other + 0.05) < 4.5;
  });
  return { checked: texts.length, poor: poor.map((node) => node.textContent) };
})()`;

const HORIZONTAL_OVERFLOW = 'document.documentElement.scrollWidth - document.documentElement.clientWidth';

describe.skipIf(chromium.status !== 0)('the status web page in a real browser', () => {
  let ensemble: LocalEnsemble;
  let browser: Browser;
  let url: string;
  /**
   * The page without auto-refresh. Chromium never responds to a screenshot request if the page reloads during the
   * capture, and a script that runs during a reload may see an incomplete document.
   */
  let stillUrl: string;
  beforeAll(async () => {
    ensemble = await startMembers({ size: 3, launch: createEntrypointLaunch(ONE_FINDING) });
    browser = new Browser(chromium.stdout.trim());
    const [first] = ensemble.memberAddresses;
    url = `http://${first?.host}:${first?.healthPort}/`;
    stillUrl = `${url}?still`;
  });
  afterAll(async () => {
    await browser?.close();
    await ensemble?.close();
  });

  const fetchPage = async () => (await fetch(url)).text();

  it('the page shows the quorum and the role of each member, and does not repeat a problem that several members share', async () => {
    await expect.poll(fetchPage).toContain('Healthy: 3 of 3 voters are serving');
    // Wait until all three members show their disk usage, which is measured only after a member starts serving.
    await expect.poll(fetchPage).toMatch(/(free of[\s\S]*){3}/);
    const page = await browser.open(stillUrl, { width: PHONE_WIDTH, colorScheme: 'light' });
    const text = await page.evaluate<string>('document.body.innerText');
    expect(text.match(/^leader$/gm)).toHaveLength(1);
    expect(text.match(/^follower$/gm)).toHaveLength(2);
    // Followers on ZooKeeper 3.4 do not report whether they are in sync.
    if (!getTestZooKeeperHome().includes('3.4')) expect(text.match(/^in sync$/gm)).toHaveLength(2);
    expect(text.match(/ Leader$/gm)).toHaveLength(1);
    expect(text).toMatch(/ZK-CLIENT-002 \(.*\)\n+ZK_MAX_CLIENT_CNXNS: [^\n]*\b0\b[^\n]*\n+Fix: \w/);
    expect(text.match(/ZK-CLIENT-002/g)).toHaveLength(1);
  });

  it.each(VIEWPORTS)(
    'the page fits the screen width, has enough contrast and loads no other resource (case: $name)',
    async (viewport) => {
      const page = await browser.open(stillUrl, viewport);
      expect(await page.evaluate<number>(HORIZONTAL_OVERFLOW)).toBe(0);
      const { checked, poor } = await page.evaluate<{ checked: number; poor: string[] }>(CHECK_CONTRAST);
      expect(poor).toEqual([]);
      expect(checked).toBeGreaterThan(30);
      const background = await page.evaluate<string>('getComputedStyle(document.body).backgroundColor');
      expect(background).toBe(viewport.colorScheme === 'dark' ? 'rgb(20, 23, 28)' : 'rgb(255, 255, 255)');
      expect(page.requestedUrls.filter((address) => !address.startsWith('data:'))).toEqual([stillUrl]);
      expect(page.browserLogEntries).toEqual([]);
      const screenshot = await page.takeScreenshot();
      expect(screenshot.length).toBeGreaterThan(10_000);
      if (screenshotDir !== undefined)
        writeFileSync(join(screenshotDir, `page-${viewport.width}-${viewport.colorScheme}.png`), screenshot);
    },
  );

  it('the page has landmarks and headings for screen readers', async () => {
    const page = await browser.open(stillUrl, { width: PHONE_WIDTH, colorScheme: 'light' });
    const selectAll = (selector: string, property: string) =>
      page.evaluate<string[]>(
        `[...document.querySelectorAll('${selector}')].map((each) => each.${property})`,
      );
    expect(await selectAll('html', 'lang')).toEqual(['en']);
    expect(await selectAll('body > header, main, body > footer', 'localName')).toEqual([
      'header',
      'main',
      'footer',
    ]);
    const headings = ['ZooKeeper ensemble', 'Needs attention', 'Members', 'Disk and memory'];
    // Ignore the "Notes" heading, because that section appears only for some ZooKeeper versions.
    const actual = await selectAll('h1, main h2', 'textContent');
    expect(actual.filter((heading) => heading !== 'Notes')).toEqual(headings);
  });

  it('on a desktop screen, the cards that describe the members appear side by side with their rows aligned', async () => {
    const page = await browser.open(stillUrl, { width: 1_100, colorScheme: 'light' });
    const tops = await page.evaluate<number[]>(
      `[...document.querySelectorAll('dt')].filter((label) => label.textContent === 'Address').map((label) => label.getBoundingClientRect().top)`,
    );
    expect(tops).toEqual(Array(3).fill(tops[0]));
  });

  it('the page refreshes itself and shows that a member is down after it has been killed', async () => {
    const page = await browser.open(url, { width: PHONE_WIDTH, colorScheme: 'light' });
    const [, , third] = ensemble.members;
    third?.kill('SIGKILL');
    await expect
      .poll(() => page.evaluate<string>('document.body.innerText'))
      .toMatch(
        /Needs attention\n+127\.0\.0\.3\n+Nothing listens on the client port, and the supervisor does not respond/,
      );
    await expect
      .poll(() => page.evaluate<string>('document.querySelector(".verdict").innerText'))
      .toMatch(/Degraded: 2 of 3 voters are serving; one more failure loses quorum/);
    expect(page.requestedUrls.length).toBeGreaterThan(1);
  });
});
