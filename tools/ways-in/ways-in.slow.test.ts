// Each rule about what clients receive fails through each way in, on the model. ways-in.long.test.ts has what needs a binary.
import {BLACK_BOX, MODEL} from '../../history/engine.ts';
import {testWay, WAYS_WITHOUT_GO} from './testing/cells.ts';

for (const [name, way] of Object.entries(WAYS_WITHOUT_GO))
  testWay(name, way, ({needs}) => (needs === 'binary' ? undefined : needs === 'black box' ? BLACK_BOX : MODEL));
