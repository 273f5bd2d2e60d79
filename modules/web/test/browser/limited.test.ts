// A limited user is offered, and asks for, only what the API's table of methods allows him.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after } from 'node:test';
import type { Cluster } from '../mock/cluster';
import { holdsOn } from '../mock/session';
import { ADDRESSES, furnished } from './addresses';
import { scenario } from './steps';
import { closeBrowser } from './visitor';
import { walkerOf, type Outcome } from './walker';

after(closeBrowser);

/** Fixed parts of a path come before variable ones, as in the API. */
const METHODS = [...readFileSync('../../docs/reference/api.md', 'utf8').matchAll(/^\| `(\w+ \/\S*)` \|.*\| ([^|]*) \|$/gm)]
  .map(([, call, rule]) => ({ pattern: new RegExp(`^${call.replace(/\{([\w-]+)\}/g, (_, name) => `(?<${name.replaceAll('-', '')}>${name === 'volume' ? '.+' : '[^/]+'})`)}$`), variables: call.split('{').length, rule }))
  .sort((a, b) => a.variables - b.variables);

/** By the first condition of the method's rule. One that names no path is met by the privilege on / or on a guest. */
function isAllowed(cluster: Cluster, call: string): boolean {
  const method = METHODS.find(({ pattern }) => pattern.test(call));
  const ids = method?.pattern.exec(call)?.groups ?? {};
  const rule = method?.rule.replace('no API token; ', '').split(';')[0] ?? '';
  const conditions = [...rule.matchAll(/((?:[A-Z]\w+(?:\.\w+)+(?: or | and )?)+) on (\/[^\s,)]*)?/g)];
  const holds = ([, names, path]: string[]) =>
    (path ? [path.replace(/\{(\w+)\}/g, (_, name) => ids[name])] : ['/', '/vms/100']).some(place => names.split(' or ').some(all => all.split(' and ').every(name => holdsOn(cluster, place, name))));
  return /^any|the task's owner|^the right to see/.test(rule) || (rule.includes('own account') && ids.userid === cluster.user) || conditions.some(holds);
}

/** The dialogs with a button that everybody has. */
const OWN = /^(?:Preferences|Add an API token|(?:Password of|Two-factor authentication for) (?:auditor|shop)@pve)$/;

/** @param dialogs the titles of those that the user can submit */
function walk(name: string, user: string, dialogs: RegExp) {
  scenario(name, '#/guests', async ({ page, cluster, main }) => {
    const walker = await walkerOf(page);
    const outcomes: Outcome[] = [];
    const flaws = new Set<string>();
    // He follows the links that he is given.
    const linked = new Set(['#/guests']);
    for (const address of linked) {
      const known = cluster.requests.length;
      outcomes.push(...(await walker.page(address)), ...(address === '#/guests' ? await walker.tree() : []));
      const calls = [...cluster.requests.slice(known).map(({ call }) => decodeURIComponent(call)), ...outcomes.flatMap(({ sent }) => sent.splice(0))];
      calls.filter(call => !isAllowed(cluster, call)).forEach(call => flaws.add(`${address} asks ${call}`));
      (await main.getByText('Permission denied').allTextContents()).forEach(text => flaws.add(`${address} says ${text}`));
      const links = await page.locator('.shell a[href^="#/"]').evaluateAll(all => all.map(link => link.getAttribute('href') ?? ''));
      ADDRESSES.filter(each => links.some(link => link.split('?')[0] === each.split('?')[0])).forEach(each => linked.add(each));
    }
    outcomes.filter(({ dialog }) => dialog?.button && !OWN.test(dialog.title) && !dialogs.test(dialog.title)).forEach(({ action, dialog }) => flaws.add(`${action} offers ${dialog?.title}`));
    assert.ok(linked.size > 15 && outcomes.length > 50, `${linked.size} pages, ${outcomes.length} actions`);
    assert.deepEqual([...flaws], []);
  }, { cluster: furnished(), user });
}

walk('an auditor can change nothing but his own account', 'auditor@pve', /^$/);

walk('a PVEVMUser on a pool can use its guests, and no more', 'shop@pve', /^(?:Shut down|Reboot|Pause|Reset|Stop|Start|Back up)\b|CD drive|^(?:User|Password|SSH public keys|DNS \w+|Upgrade packages|IP configuration of net0) of db-primary/);
