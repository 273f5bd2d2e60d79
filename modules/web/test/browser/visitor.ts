// A browser that visits the console of a cluster that does not exist.
import { existsSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { delimiter, join } from 'node:path';
import { chromium, type Browser, type BrowserContextOptions, type Page } from 'playwright-core';
import { Cluster } from '../mock/cluster';
import { serve } from '../mock/server';

/** Quick, so that tests wait for what happens and for nothing else. */
const TASK_MS = 30;

/** Enough for a machine that is busy with other tests. */
const PATIENCE_MS = 30_000;

/** CHROMIUM, or the first on PATH. */
function executable(): string {
  const places = (process.env.PATH ?? '').split(delimiter).flatMap(directory => ['chromium', 'chromium-browser', 'google-chrome'].map(name => join(directory, name)));
  const found = process.env.CHROMIUM ?? places.find(existsSync);
  if (!found) {
    throw new Error("no Chromium is on PATH: install Debian's package chromium, or name one with CHROMIUM");
  }
  return found;
}

let browser: Browser | undefined;

/** The one browser of all visits. */
export const openBrowser = async () =>
  (browser ??= await chromium.launch({
    executablePath: executable(),
    args: ['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync'],
  }));

export async function closeBrowser() {
  await browser?.close();
  browser = undefined;
}

export interface Visit {
  page: Page;
  cluster: Cluster;
  /** Errors that the page did not catch, and what its policy forbade. */
  troubles: string[];
  end: () => Promise<void>;
}

/** Opens a page and signs in, with a code after a wrong one where a second factor is asked for. @param hash of the address */
export async function visit(hash = '#/', options: BrowserContextOptions & { cluster?: Cluster; user?: string; code?: string } = {}): Promise<Visit> {
  const { cluster = new Cluster(), user = 'ops@pve', code, ...context } = options;
  cluster.taskMs = TASK_MS;
  const server = await serve(cluster, 0);
  const opened = await (await openBrowser()).newContext({ viewport: { width: 1440, height: 900 }, locale: 'en-GB', reducedMotion: 'reduce', ...context });
  const page = await opened.newPage();
  const troubles: string[] = [];
  page.setDefaultTimeout(PATIENCE_MS);
  page.on('pageerror', error => troubles.push(error.message));
  page.on('console', message => message.type() === 'error' && !message.text().startsWith('Failed to load resource') && troubles.push(message.text()));
  await page.goto(`http://localhost:${(server.address() as AddressInfo).port}/${hash}`);
  await page.getByLabel(/^(User|Utilisateur)$/).fill(user);
  await page.getByLabel(/^(Password|Mot de passe)$/).fill('secret');
  await page.keyboard.press('Enter');
  if (code) {
    await page.getByLabel('Authentication code').fill('000000');
    await page.keyboard.press('Enter');
    await page.getByText('This code is incorrect').waitFor();
    await page.getByLabel('Authentication code').fill(code);
    await page.keyboard.press('Enter');
  }
  await page.locator('.shell').waitFor();
  const end = async () => {
    await opened.close();
    server.closeAllConnections();
    server.close();
  };
  return { page, cluster, troubles, end };
}
