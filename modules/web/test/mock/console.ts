// The server's side of a guest's consoles: a screen of one colour that turns with each key, and a terminal that echoes.
import { createHash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';

const WIDTH = 640;
const HEIGHT = 400;
const CLOSE = 0x88;
const KEY_EVENT = 4;
const UPDATE_REQUEST = 3;

/** Lengths of RFB's messages to a server by their first byte; SetEncodings says its own. */
const LENGTHS: Record<number, (data: Buffer) => number> = { 0: () => 20, 2: data => 4 + 4 * data.readUInt16BE(2), 3: () => 10, 4: () => 8, 5: () => 6, 6: data => 8 + data.readUInt32BE(4) };

/** The payloads of the frames in a browser's data, which are masked. */
function* payloads(data: Buffer): Generator<Buffer> {
  while (data.length > 6) {
    let length = data[1] & 127;
    let at = 2;
    if (length === 126) {
      length = data.readUInt16BE(2);
      at = 4;
    }
    const mask = data.subarray(at, at + 4);
    const content = Buffer.from(data.subarray(at + 4, at + 4 + length)).map((byte, index) => byte ^ mask[index % 4]);
    if ((data[0] & 15) < 8) {
      yield Buffer.from(content);
    }
    data = data.subarray(at + 4 + length);
  }
}

function frame(content: Buffer): Buffer {
  if (content.length < 126) {
    return Buffer.concat([Buffer.from([0x82, content.length]), content]);
  }
  const head = Buffer.alloc(10);
  head[0] = 0x82;
  head[1] = 127;
  head.writeBigUInt64BE(BigInt(content.length), 2);
  return Buffer.concat([head, content]);
}

function screen(send: (content: Buffer) => void) {
  let greeted = 0;
  let colour = 0x204060;
  let rest = Buffer.alloc(0);
  let asked = true;
  const paint = () => {
    const picture = Buffer.alloc(16 + WIDTH * HEIGHT * 4);
    picture.writeUInt16BE(1, 2);
    picture.writeUInt16BE(WIDTH, 8);
    picture.writeUInt16BE(HEIGHT, 10);
    for (let at = 16; at < picture.length; at += 4) {
      picture.writeUInt32LE(colour, at);
    }
    asked = false;
    send(picture);
  };
  send(Buffer.from('RFB 003.008\n'));
  return (data: Buffer) => {
    greeted++;
    if (greeted === 1) {
      send(Buffer.from([1, 1]));
    } else if (greeted === 2) {
      send(Buffer.alloc(4));
    } else if (greeted === 3) {
      const hello = Buffer.alloc(24 + 4);
      hello.writeUInt16BE(WIDTH, 0);
      hello.writeUInt16BE(HEIGHT, 2);
      Buffer.from([32, 24, 0, 1, 0, 255, 0, 255, 0, 255, 0, 8, 16]).copy(hello, 4);
      hello.writeUInt32BE(4, 20);
      hello.write('mock', 24);
      send(hello);
    } else {
      rest = Buffer.concat([rest, data]);
      while (rest.length > 0 && LENGTHS[rest[0]] && rest.length >= LENGTHS[rest[0]](rest)) {
        const length = LENGTHS[rest[0]](rest);
        if (rest[0] === UPDATE_REQUEST && asked) {
          paint();
        } else if (rest[0] === KEY_EVENT && rest[1] === 1) {
          colour = (colour * 7) & 0xffffff;
          paint();
        }
        rest = rest.subarray(length);
      }
    }
  };
}

function terminal(send: (content: Buffer) => void) {
  let admitted = false;
  return (data: Buffer) => {
    const text = data.toString();
    if (!admitted) {
      admitted = true;
      send(Buffer.from('OK'));
      send(Buffer.from('\x1b[32mmock\x1b[0m login: '));
    } else if (text.startsWith('0:')) {
      send(Buffer.from(text.split(':').slice(2).join(':').replaceAll('\r', '\r\n')));
    }
  };
}

export function console(request: IncomingMessage, socket: Duplex) {
  const accept = createHash('sha1').update(`${request.headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`).digest('base64');
  socket.write(`HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: ${accept}\r\nSec-WebSocket-Protocol: binary\r\n\r\n`);
  const send = (content: Buffer) => socket.write(frame(content));
  const serve = request.url?.includes('port=5900') ? screen(send) : terminal(send);
  socket.on('error', () => {});
  socket.on('data', data => {
    for (const content of payloads(data)) {
      serve(content);
    }
    // The browser waits for the answer to its closing frame.
    if (data[0] === CLOSE) {
      socket.end(Buffer.from([CLOSE, 0]));
    }
  });
}
