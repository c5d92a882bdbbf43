// An :authority of old Go clients reaches Node as one that it accepts, however the bytes are split, and all other bytes stay.
import {once} from 'node:events';
import http2 from 'node:http2';
import {Duplex} from 'node:stream';
import {expect, test} from 'vitest';
import {AuthorityFilter} from './authority.ts';

/** What a server receives of two requests. The second one uses the table of HPACK. */
async function received(authority, chunkBytes) {
  const {pass} = new AuthorityFilter();
  const near = new Duplex({
    read() {},
    write(chunk, _encoding, done) {
      const parts = [];
      for (let at = 0; at < chunk.length; at += chunkBytes)
        parts.push(pass(Buffer.from(chunk.subarray(at, at + chunkBytes))));
      setImmediate(() => done(void far.push(Buffer.concat(parts))));
    },
  });
  const far = new Duplex({
    read() {},
    write: (chunk, _encoding, done) => void setImmediate(() => done(void near.push(chunk))),
  });
  const seen = [];
  const server = http2.createServer((request, response) =>
    request.toArray().then((body) => {
      seen.push([request.authority, request.url, body.join('')]);
      response.end();
    }),
  );
  server.emit('connection', far);
  const client = http2.connect('http://127.0.0.1', {createConnection: () => near});
  for (const path of ['/a', '/b'])
    await once(
      client.request({':method': 'POST', ':path': path, ':authority': authority}).end('body').resume(),
      'close',
    );
  client.close();
  return seen;
}

test.each([1, 7, 1_000])('in chunks of %i bytes', async (chunkBytes) => {
  for (const [authority, wanted] of [
    ['127.0.0.1:2379', '127.0.0.1:2379'],
    ['[::1]:2379', '[::1]:2379'],
    ['my_etcd-0.Example.org', 'my_etcd-0.Example.org'],
    ['http://127.0.0.1:2379', expect.stringMatching(/^x+$/)],
    ['#initially=[127.0.0.1:2379]', expect.stringMatching(/^x+$/)],
    ['^{}', 'xxx'],
  ]) {
    expect(await received(authority, chunkBytes)).toEqual([
      [wanted, '/a', 'body'],
      [wanted, '/b', 'body'],
    ]);
  }
});
