// cluster/clients/outside/root-password.ts: the password of root, as real clients set or use it. The operator acts as root when authentication is enabled.
// It decides what the operator sends, so a run has it whether or not a history is recorded.
import type {User} from '../../../server-core/client/credentials.ts';
import type {Recorder} from '../../evidence/recorder.ts';
import type {GateTap} from './gate.ts';

const WITH_PASSWORD: readonly string[] = ['UserAdd', 'UserChangePassword', 'Authenticate'].map(
  (name) => `/etcdserverpb.Auth/${name}`,
);

/** A tap that sets `recorder.root` after each such call that succeeds, and passes all frames on. */
export function withRootPassword(recorder: Recorder, next: GateTap | undefined): GateTap {
  const open = new Map<string, User>();
  return {
    sent(c, member, payload) {
      next?.sent(c, member, payload);
      if (payload.kind !== 'call' || !WITH_PASSWORD.includes(payload.method)) return;
      const {name, password} = payload.request as User;
      if (name === 'root' && password !== '') open.set(`${c} ${payload.id}`, {name, password});
    },
    received(c, member, payload) {
      next?.received(c, member, payload);
      if (open.size === 0) return;
      for (const [call, user] of open) {
        if (payload.kind === 'closed' ? !call.startsWith(`${c} `) : !('id' in payload) || call !== `${c} ${payload.id}`)
          continue;
        open.delete(call);
        if (payload.kind === 'reply') recorder.root = user;
      }
    },
  };
}
