// How consoles speak to the API.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keystrokes, keysym, message, socketOf } from '../src/console/protocol';

const proxy = { port: 5900, ticket: 'PVEVNC:1+/=', user: 'ops@pve' };

test('the WebSocket is beside the proxy that opened it', () => {
  const url = new URL(socketOf('/nodes/node1/qemu/100', proxy, { protocol: 'https:', host: 'node2:8006' }));
  assert.deepEqual([url.protocol, url.host, url.pathname], ['wss:', 'node2:8006', '/api2/json/nodes/node1/qemu/100/vncwebsocket']);
  assert.deepEqual([url.searchParams.get('port'), url.searchParams.get('vncticket')], ['5900', proxy.ticket]);
});

test('a terminal counts bytes, not characters', () => {
  assert.equal(message.input('é\r'), '0:3:é\r');
  assert.equal(message.size(80, 24), '1:80:24:');
  assert.equal(message.login(proxy), 'ops@pve:PVEVNC:1+/=\n');
});

test('keys of characters', () => {
  assert.deepEqual(['a', 'é', '€', '\n'].map(keysym), [0x61, 0xe9, 0x010020ac, 0xff0d]);
});

test('pasted capitals and symbols are typed with Shift', () => {
  assert.deepEqual(keystrokes('_'), [[0xffe1, true], [95, true], [95, false], [0xffe1, false]]);
  assert.equal([...'Paste_A!@:|1-;'].filter(each => keystrokes(each).length === 4).join(''), 'P_A!@:|');
});
