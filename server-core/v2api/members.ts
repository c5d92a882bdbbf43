// server-core/v2api/members.ts: /v2/members and /v2/machines. etcd: api/v2http/client.go: membersHandler, machinesHandler.
import type {ByteString} from '../../base/byte-string.ts';
import {compareByteStrings, fromUtf8Text} from '../../base/byte-string.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {formatId, toMemberId} from '../../base/ids.ts';
import {goJsonString} from '../v2store/go-json.ts';
import type {V2Access} from './access.ts';
import {answerError, httpError} from './auth-error.ts';
import type {HttpHeaders, HttpRequest, HttpResponse} from './http.ts';
import {jsonResponse, methodRefusal, pathOf, plainResponse} from './http.ts';
import type {MemberError, ServerError, V2Member, V2Server} from './port.ts';
import {serverError} from './port.ts';

export const MEMBERS_PREFIX = '/v2/members';

/** Clients' URLs of all members, for clients that look for others. */
export function serveMachines({members}: V2Server, {method}: HttpRequest): HttpResponse {
  const urls = members.flatMap(({clientUrls}) => clientUrls).sort(compareByteStrings);
  return methodRefusal(method, ['GET', 'HEAD']) ?? plainResponse(200, urls.join(', '));
}

export function* serveMembers(server: V2Server, access: V2Access, http: HttpRequest): Fiber<HttpResponse> {
  const refused = methodRefusal(http.method, ['GET', 'POST', 'DELETE', 'PUT']);
  if (refused !== undefined) return refused;
  if (!access.isRootOrReads(http)) return answerError(httpError(401, 'Insufficient credentials'));
  const headers = {'x-etcd-cluster-id': formatId(server.clusterId)};
  const rest = pathOf(http).slice(MEMBERS_PREFIX.length).replace(/^\//, '');
  if (http.method === 'GET') return showMembers(server, rest, headers);
  if (http.method === 'POST') return yield* addMember(server, http, headers);
  if (rest === '') return plainResponse(405, 'Method Not Allowed\n', headers);
  if (!/^[0-9a-fA-F]{1,16}$/.test(rest)) return answerError(httpError(404, `No such member: ${rest}`), headers);
  const id = toMemberId(rest.toLowerCase().padStart(16, '0'));
  const isRemoval = http.method === 'DELETE';
  const urls = isRemoval ? [] : urlsIn(server, http);
  if (!Array.isArray(urls)) return {...urls, headers: {...urls.headers, ...headers}};
  const refusal = yield* isRemoval ? server.removeMember(id) : server.updateMember(id, urls);
  // etcd expects no removed member here.
  if (!isRemoval && refusal?.kind === 'member-error' && refusal.reason === 'removed')
    return answerError(serverError(`${errorPrefix(server)}ID removed`), headers);
  return refusal === undefined
    ? {status: 204, headers, body: ''}
    : answerRefusal(server, refusal, formatId(id), headers);
}

function showMembers({members, leader}: V2Server, rest: ByteString, headers: HttpHeaders): HttpResponse {
  if (rest === '') return jsonResponse(200, `{"members":[${members.map(memberJson).join(',')}]}\n`, headers);
  if (rest !== 'leader') return answerError(httpError(404, 'Not found'), headers);
  if (leader === undefined) return answerError(httpError(503, 'During election'), headers);
  return jsonResponse(200, `${memberJson(leader)}\n`, headers);
}

const memberJson = ({id, name, peerUrls, clientUrls}: V2Member): string =>
  `{"id":"${formatId(id)}","name":${goJsonString(name)},` +
  `"peerURLs":[${peerUrls.map(goJsonString).join(',')}],"clientURLs":[${clientUrls.map(goJsonString).join(',')}]}`;

function* addMember(server: V2Server, http: HttpRequest, headers: HttpHeaders): Fiber<HttpResponse> {
  const urls = urlsIn(server, http);
  if (!Array.isArray(urls)) return {...urls, headers: {...urls.headers, ...headers}};
  const added = yield* server.addMember(urls);
  if ('kind' in added) return answerRefusal(server, added, '', headers);
  return jsonResponse(201, `${memberJson(added)}\n`, headers);
}

/** The peer URLs in the body, or the response to a body without. */
function urlsIn({options}: V2Server, {headers, body}: HttpRequest): ByteString[] | HttpResponse {
  const given = headers['content-type'] ?? '';
  const hasParameters = options.readsContentTypeParameters && given.includes(';');
  const type = hasParameters ? (given.split(';', 1)[0] ?? '').trim().toLowerCase() : given;
  if (type !== 'application/json')
    return answerError(httpError(415, `Bad Content-Type ${type}, accept application/json`));
  const urls = peerUrlsOf(body);
  return Array.isArray(urls) ? urls.map(fromUtf8Text) : answerError(httpError(400, fromUtf8Text(urls)));
}

/** Sorted, or why etcd does not take them. Go: json.Unmarshal, types.NewURLs. */
function peerUrlsOf(body: string): string[] | string {
  let urls: unknown;
  try {
    urls = (JSON.parse(body) as {readonly peerURLs?: unknown} | null)?.peerURLs ?? [];
  } catch {
    return jsonProblem(body);
  }
  if (!Array.isArray(urls) || !urls.every((url) => typeof url === 'string'))
    return 'json: cannot unmarshal peerURLs into Go struct field of type []string';
  if (urls.length === 0) return 'no valid URLs given';
  for (const url of urls) {
    const problem = urlProblem(url);
    if (problem !== undefined) return problem;
  }
  return urls.toSorted();
}

/** Go's error for a string that is no JSON: for its first character, or for its end. */
function jsonProblem(body: string): string {
  const first = body.trim().slice(0, 1);
  const isValue = /^(?:["{[tfn\d-]|)$/.test(first);
  return isValue ? 'unexpected end of JSON input' : `invalid character '${first}' looking for beginning of value`;
}

function urlProblem(url: string): string | undefined {
  const [, scheme = '', host = '', path = ''] = /^(?:([a-z]+):\/\/)?([^/]*)(.*)$/.exec(url.trim()) ?? [];
  if (!['http', 'https', 'unix', 'unixs'].includes(scheme))
    return `URL scheme must be http, https, unix, or unixs: ${url}`;
  if (!/:\d+$/.test(host)) return `URL address does not have the form "host:port": ${url}`;
  return path === '' ? undefined : `URL must not contain a path: ${url}`;
}

const errorPrefix = ({options}: V2Server): string => (options.namesMembershipErrors ? 'membership: ' : 'etcdserver: ');

/** The response to a rejected change. */
function answerRefusal(
  server: V2Server,
  error: MemberError | ServerError,
  id: string,
  headers: HttpHeaders,
): HttpResponse {
  if (error.kind === 'server-error') return answerError(error, headers);
  switch (error.reason) {
    case 'id-exists':
      return answerError(httpError(409, `${errorPrefix(server)}ID exists`), headers);
    case 'url-exists':
      return answerError(httpError(409, `${errorPrefix(server)}peerURL exists`), headers);
    case 'removed':
      return answerError(httpError(410, `Member permanently removed: ${id}`), headers);
    case 'unknown':
      return answerError(httpError(404, `No such member: ${id}`), headers);
  }
}
