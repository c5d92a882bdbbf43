// cli/records/testing/dap-client.ts: as much of the Debug Adapter Protocol as an editor needs to attach.
import {once} from 'node:events';
import {connect} from 'node:net';

interface Message {
  readonly event?: string;
  readonly request_seq?: number;
  readonly body?: unknown;
}

export function dapClient(port: number) {
  const socket = connect(port, '127.0.0.1');
  const messages: Message[] = [];
  let [input, count] = [Buffer.alloc(0), 0];
  socket.on('data', (chunk: Buffer) => {
    input = Buffer.concat([input, chunk]);
    for (;;) {
      const [header = '', length] = /^Content-Length: (\d+)\r\n\r\n/.exec(input.toString('latin1')) ?? [];
      const end = header.length + Number(length);
      if (!(input.length >= end)) return;
      messages.push(JSON.parse(input.subarray(header.length, end).toString()));
      input = input.subarray(end);
    }
  });
  async function take(isWanted: (message: Message) => boolean) {
    while (!messages.some(isWanted)) await once(socket, 'data');
    return messages.splice(messages.findIndex(isWanted), 1)[0];
  }
  return {
    event: async (name: string) => (await take(({event}) => event === name))?.body,
    request(command: string, given: object = {}) {
      const seq = ++count;
      const text = JSON.stringify({seq, type: 'request', command, arguments: given});
      socket.write(`Content-Length: ${Buffer.byteLength(text)}\r\n\r\n${text}`);
      return take(({request_seq: answered}) => answered === seq);
    },
    close: () => socket.destroy(),
  };
}
