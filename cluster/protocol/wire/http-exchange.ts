// cluster/protocol/wire/http-exchange.ts: an HTTP request to one member with its response, as far as it has arrived.
import type {Waitable} from '../../../base/env/fiber.ts';
import type {HttpHead, HttpPart} from '../../../server-core/api/payloads.ts';
import type {ClientStream} from '../../../server-core/client/client-stream.ts';

export class HttpExchange {
  private readonly stream: ClientStream;
  private received: HttpHead | undefined;
  private text = '';
  private hasEnded = false;

  constructor(stream: ClientStream) {
    this.stream = stream;
  }

  private read(): void {
    while (this.stream.receive.ready()) {
      const event = this.stream.receive.take();
      if (event.kind !== 'message') {
        this.hasEnded = true;
        return;
      }
      const message = event.message as HttpHead | HttpPart;
      if ('status' in message) this.received = message;
      this.text += message.body;
    }
  }

  /** Status and headers; undefined until they arrive. */
  get head(): HttpHead | undefined {
    this.read();
    return this.received;
  }

  /** The body up to now. */
  get body(): string {
    this.read();
    return this.text;
  }

  /** Ready when the response has ended, or the connection broke. */
  readonly ended: Waitable<void> = {
    ready: () => {
      this.read();
      return this.hasEnded;
    },
    take: () => undefined,
    park: (task) => this.stream.receive.park(task),
  };

  cancel(): void {
    this.stream.cancel();
  }
}
