// commands/fidelity/boundaries/grpc.ts: what shows the changes of the gRPC server and of its errors.
import type {GRPC_CHANGES} from '../../../server-core/release/ledger/grpc.ts';
import type {Probes} from './probe.ts';

export const GRPC_PROBES: Probes<typeof GRPC_CHANGES> = {
  mapsErrorsFully: {
    show: async ({raw}) => (await raw()).call('KV/Put', {key: 'a'}, {token: 'unknown.1'}),
  },
  timeoutsAreUnavailable: {
    members: 2,
    show: async ({cluster, raw}) => {
      const calls = await raw();
      await cluster.member('m2').kill();
      await cluster.sleep('3s');
      return calls.call('KV/Put', {key: 'a', value: '1'});
    },
  },
  limitsMessages: {show: async ({raw}) => (await raw()).call('KV/Put', {key: 'a', value: 'x'.repeat(3_000_000)})},
  namesUnknownService: {show: async ({raw}) => (await raw()).call('Maintenance/Downgrade')},
  mapsOldAuthRevision: {
    notShown: 'the token must be a JWT that is older than a change of the roles: see the probes of auth',
  },
  refusalsAreFailedPrecondition: {
    show: async ({cluster, raw}) => {
      await cluster.addMember('m2', {learner: true});
      return (await raw()).call('KV/Range', {key: 'a'}, {}, 1);
    },
  },
  skipsWrongWireType: {notShown: 'clients of cases send correct messages'},
  servesGrpcOnPeerPort: {notShown: 'clients of cases do not call the peer port'},
  waitsForCalls: {
    show: async ({cluster, raw}) => {
      const stream = (await raw()).stream('Watch/Watch');
      await stream.heard();
      const stopped = cluster.member('m1').stop();
      await cluster.sleep('2s');
      const {state} = cluster.member('m1');
      await stopped;
      return state.kind;
    },
  },
  acceptsGzip: {notShown: 'the client of the probes does not compress'},
  keepsUnknownFields: {notShown: 'the client of the probes sends only known fields to simulated members'},
  requiresUtf8: {show: async ({raw}) => (await raw()).status('Auth/UserAdd', {name: '\xff\xfe', password: 'p'})},
};
