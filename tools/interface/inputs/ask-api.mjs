// The command of `etcdsim serve`: uses each route of the control API, and writes the responses to api.json.
import {writeFileSync} from 'node:fs';

const {ETCDSIM_API, ETCDCTL_ENDPOINTS} = process.env;

async function ask(route, status, command) {
  const post = {method: 'POST', headers: {'content-type': 'application/json'}, body: JSON.stringify({command})};
  const response = await fetch(`${ETCDSIM_API}${route}`, command === undefined ? {} : post);
  if (response.status !== status) throw new Error(`${route} ${command}: status ${response.status}, not ${status}`);
  return response.json();
}

const responses = {
  ETCDCTL_ENDPOINTS,
  getStatus: await ask('/status', 200),
  postStep: await ask('/command', 200, {put: {key: 'a', value: 'b'}}),
  postCommand: await ask('/command', 200, 'slow-disk m1'),
  postWrongCommand: await ask('/command', 400, 'no-such-command'),
};
writeFileSync('api.json', JSON.stringify(responses));
