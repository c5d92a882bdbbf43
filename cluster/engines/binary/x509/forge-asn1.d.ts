// The whole of node-forge would slow down the start of every command that runs plans.
declare module 'node-forge/lib/asn1.js' {
  import {asn1} from 'node-forge';
  export default asn1;
}
