// Serves the built console with the answers of a cluster that does not exist, as quorate-api would.
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { extname, join } from 'node:path';
import { NEXT, type Refusal } from './api';
import { answers } from './areas';
import { Cluster } from './cluster';
import { console as serveConsole } from './console';

const FILES = 'target/classes/console';
const TYPES: Record<string, string> = { '.html': 'text/html', '.js': 'text/javascript', '.css': 'text/css', '.svg': 'image/svg+xml' };

/** What quorate-api lets the page do, from the class that says so. */
function policy(): string {
  const source = readFileSync('../api/src/main/java/org/quorate/api/rest/WebConsoleFiles.java', 'utf8');
  const written = /"Content-Security-Policy"\),(.*?)HeaderNames/s.exec(source)?.[1];
  if (written === undefined) {
    throw new Error('WebConsoleFiles.java has no Content-Security-Policy');
  }
  return [...written.matchAll(/"([^"]*)"/g)].map(part => part[1]).join('');
}

/** @param port 0 = any free one */
export function serve(cluster: Cluster, port: number): Promise<Server> {
  const safety = policy();
  const server = createServer(async (request, response) => {
    const url = new URL(request.url ?? '/', 'http://localhost');
    if (!url.pathname.startsWith('/api2/json')) {
      const name = url.pathname === '/' ? 'index.html' : url.pathname.replace('/console/', '');
      try {
        const content = readFileSync(join(FILES, name));
        response.writeHead(200, { 'content-type': `${TYPES[extname(name)]};charset=UTF-8`, 'content-security-policy': safety, 'cache-control': 'no-store' }).end(content);
      } catch {
        response.writeHead(404).end();
      }
      return;
    }
    let body = '';
    for await (const part of request) {
      body += part;
    }
    const parameters = Object.fromEntries([...url.searchParams, ...new URLSearchParams(String(request.headers['quorate-parameters'] ?? '')), ...new URLSearchParams(body)]);
    const wanted = `${request.method} ${url.pathname.slice('/api2/json'.length)}`;
    cluster.requests.push({ call: wanted, parameters });
    cluster.user = wanted === 'POST /access/ticket' ? parameters.username : cluster.user;
    const reply = (status: number, content: unknown) => response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(content));
    if (url.searchParams.has('password')) {
      reply(400, { data: null, message: 'a password does not belong in a URL' });
      return;
    }
    for (const [pattern, answer] of answers) {
      const match = pattern.exec(wanted);
      if (match) {
        try {
          const data = answer(cluster, match.slice(1).map(part => decodeURIComponent(part ?? '')), parameters);
          if (data === NEXT) {
            continue;
          }
          reply(200, { data: data ?? null, ...(wanted.endsWith('/network') && cluster.prepared ? { changes: cluster.prepared } : {}) });
        } catch (refused) {
          const { message, status = 500, errors, code } = refused as Refusal;
          reply(status, { data: null, message, errors, 'message-coded': code && { code, args: {}, text: message } });
        }
        return;
      }
    }
    cluster.unanswered.add(wanted);
    reply(501, { data: null, message: `Method '${wanted}' not implemented` });
  });
  server.on('upgrade', serveConsole);
  return new Promise(resolve => server.listen(port, '127.0.0.1', () => resolve(server)));
}
