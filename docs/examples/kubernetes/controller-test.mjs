// The test of a small controller, which keeps a copy of each ConfigMap. Its arguments are commands for the cluster, which it sends while it writes.
//     etcdsim serve -- node controller-test.mjs 'kill leader for 3s' 'sleep 10s'
import assert from 'node:assert/strict';
import {execFile} from 'node:child_process';
import {once} from 'node:events';
import {request} from 'node:http';
import {devNull} from 'node:os';
import {createInterface} from 'node:readline';
import {json} from 'node:stream/consumers';
import {setTimeout as sleep} from 'node:timers/promises';
import {promisify} from 'node:util';
import {startApiServer} from './api-server.mjs';

const MAPS = '/api/v1/namespaces/default/configmaps';
const NAMES = Array.from({length: 20}, (_, index) => `app-${index}`);

const {send, kubectlOptions} = await startApiServer();
const call = async (method, path, body) => json(await send(method, MAPS + path, body));
const counts = {writes: 0, events: 0, lists: 0};

async function post(url, body) {
  const sent = request(url, {method: 'POST', headers: {'content-type': 'application/json'}}).end(JSON.stringify(body));
  const [response] = await once(sent, 'response');
  const answer = await json(response);
  assert.equal(response.statusCode, 200, answer.error);
  return answer;
}

const etcdsim = async (command) => console.log((await post(`${process.env.ETCDSIM_API}/command`, {command})).result);

/** What the informer knows, by name. It lists once, then watches from the last version. It lists again only if that one is gone. */
const view = new Map();

async function inform() {
  for (let version; ; await sleep(100)) {
    try {
      if (version === undefined) {
        const {items, metadata} = await call('GET', '');
        view.clear();
        for (const item of items) view.set(item.metadata.name, item);
        version = metadata.resourceVersion;
        counts.lists++;
      }
      const input = await send(
        'GET',
        `${MAPS}?watch=1&timeoutSeconds=60&resourceVersion=${version}`,
        undefined,
        70_000,
      );
      for await (const line of createInterface({input})) {
        const {type, object} = JSON.parse(line);
        if (type === 'ERROR' && object.code === 410) version = undefined;
        if (type === 'ERROR') break;
        if (type === 'DELETED') view.delete(object.metadata.name);
        else view.set(object.metadata.name, object);
        version = object.metadata.resourceVersion;
        counts.events++;
      }
    } catch {
      // The watch continues where it ended.
    }
  }
}

/** Creates, changes or deletes. Any request can fail while etcd has a fault. */
async function write(name, data) {
  try {
    if (data === undefined) await call('DELETE', `/${name}`);
    else if (view.has(name)) await call('PATCH', `/${name}`, {data});
    else await call('POST', '', {metadata: {name}, data});
    counts.writes++;
    await call('GET', `/${name}`);
  } catch {
    // The controller tries again.
  }
}

const isCopied = (name) => view.get(name)?.data.value === view.get(`copy-of-${name}`)?.data.value;

async function control() {
  for (; ; await sleep(50))
    await Promise.all(
      NAMES.filter((name) => !isCopied(name)).map((name) => write(`copy-of-${name}`, view.get(name)?.data)),
    );
}

let isUsed = true;

async function use(user) {
  for (let count = user; isUsed; count += 3) {
    await write(NAMES[count % NAMES.length], count % 7 === 0 ? undefined : {value: `${count}`});
    await sleep(300);
  }
}

/** The version of each ConfigMap: as the informer has it, as kubectl lists it, and as etcd has stored it. */
async function versions() {
  const of = (items) => Object.fromEntries(items.map(({metadata}) => [metadata.name, metadata.resourceVersion]));
  const options = [...kubectlOptions, '--kubeconfig', devNull, '--namespace', 'default', '--output', 'json'];
  const {stdout} = await promisify(execFile)('kubectl', ['get', 'configmaps', ...options]);
  const prefix = '/registry/configmaps/default';
  const [etcd] = process.env.ETCDCTL_ENDPOINTS.split(',');
  const {kvs = []} = await post(`${etcd}/v3/kv/range`, {key: btoa(`${prefix}/`), range_end: btoa(`${prefix}0`)});
  const stored = Object.fromEntries(kvs.map((kv) => [atob(kv.key).split('/').at(-1), kv.mod_revision]));
  return {informer: of([...view.values()]), listed: of(JSON.parse(stdout).items), stored};
}

void inform();
void control();
const users = [0, 1, 2].map(use);
for (const command of [...process.argv.slice(2), 'heal', 'healthy']) await etcdsim(command);
isUsed = false;
await Promise.all(users);

// The client in kube-apiserver waits up to two minutes before it connects to a member again.
for (const endMs = Date.now() + 180_000; ; await sleep(1_000)) {
  try {
    const {informer, listed, stored} = await versions();
    assert.notDeepEqual(stored, {});
    assert.deepEqual(informer, stored);
    assert.deepEqual(listed, stored);
    assert.deepEqual(NAMES.filter(isCopied), NAMES);
    break;
  } catch (error) {
    if (Date.now() > endMs) throw error;
  }
}
console.log(`The informer has what etcd has stored: ${view.size} ConfigMaps. ${JSON.stringify(counts)}`);
process.exit(0);
