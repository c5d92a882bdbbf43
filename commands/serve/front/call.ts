// commands/serve/front/call.ts: what gRPC calls and HTTP requests of a real client have in common: their connection, and credit for what the client has taken.

import {type OutsideInput, STREAM_WINDOW_BYTES} from '../../../cluster/clients/outside/inputs.ts';
import type {ClientPayload} from '../../../server-core/api/payloads.ts';
import type {HttpRequest, HttpResponse} from '../../../server-core/v2api/http.ts';

/** About what an open call costs, here and in its member. */
const CALL_BYTES = 8192;

/** The connection of a call. */
export interface CallLine {
  readonly c: number;
  send(input: OutsideInput): void;
  /** With TLS: the response of a JSON gateway that cannot connect to its member, if the request needs that. */
  refusalOfGateway?: ((request: HttpRequest) => Promise<HttpResponse | undefined>) | undefined;
  /** Counts bytes that wait for the client; negative when they were sent. */
  hold(bytes: number): void;
  /** Nothing of this call waits for the client any more. */
  forget(id: number): void;
}

export abstract class Call {
  /** The response is complete, although the client might not have it yet. */
  isAnswered = false;
  protected readonly line: CallLine;
  protected readonly id: number;
  /** The member has heard of the call. */
  protected isSent = false;
  private heldBytes = 0;
  private takenBytes = 0;
  private isClosed = false;

  constructor(line: CallLine, id: number) {
    this.line = line;
    this.id = id;
    this.hold(CALL_BYTES);
  }

  /** A frame of the member. */
  abstract take(payload: ClientPayload): void;

  /** These bytes are in memory for the call, until it closes or gives them back with a negative number. */
  protected hold(bytes: number): void {
    if (this.isClosed) return;
    this.heldBytes += bytes;
    this.line.hold(bytes);
  }

  /** For a part of a stream. The result must be called when the part has left. */
  protected holdPart(bytes: number): () => void {
    this.hold(bytes);
    return () => {
      this.hold(-bytes);
      this.takenBytes += bytes;
      // One input for each message would double the journal.
      if (this.takenBytes < STREAM_WINDOW_BYTES / 2 || this.isAnswered || this.isClosed) return;
      this.line.send({t: 'credit', c: this.line.c, id: this.id, bytes: this.takenBytes});
      this.takenBytes = 0;
    };
  }

  protected cancel(): void {
    if (this.isSent && !this.isAnswered) this.line.send({t: 'cancel', c: this.line.c, id: this.id});
  }

  protected closed(): void {
    this.cancel();
    this.hold(-this.heldBytes);
    this.isClosed = true;
    this.isAnswered = true;
    this.line.forget(this.id);
  }
}
