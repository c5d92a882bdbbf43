// explain/bug-report/go-http-helpers.ts: the Go code with which an exported test sends HTTP and reads JSON. See go-helpers.ts.

import {SECOND_US} from '../../base/time-units.ts';
import {CALL_US} from '../script/script.ts';

const HTTP = `
// OwnPage has the status 0 if there was no response.
type OwnPage struct {
	status int
	body   string
}

// http sends a request with these pairs of headers.
func (c *OwnCluster) http(name, method, path, body string, headers ...string) OwnPage {
	req, err := http.NewRequest(method, "http://"+c.address(name)+path, strings.NewReader(body))
	require.NoError(c.t, err)
	for pair := range slices.Chunk(headers, 2) {
		req.Header.Set(pair[0], pair[1])
	}
	req.Close = true
	resp, err := (&http.Client{Timeout: ${CALL_US / SECOND_US} * time.Second}).Do(req)
	if err != nil {
		return OwnPage{body: err.Error()}
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		return OwnPage{body: err.Error()}
	}
	return OwnPage{resp.StatusCode, string(text)}
}
`;

const CONNECT = `
// connect sends these parts to the client or peer listener. Then it reads all responses, ignores them, closes or resets.
func (c *OwnCluster) connect(name, listener, then string, parts ...string) {
	for at, part := range parts {
		parts[at] = strings.ReplaceAll(part, "{url}", c.peerURL(name))
	}
	if strings.Contains(strings.Join(parts, ""), "{") {
		if resp, err := pb.NewMaintenanceClient(c.conn(name)).Status(c.ctx(), &pb.StatusRequest{}); err == nil {
			cluster, member := strconv.FormatUint(resp.Header.ClusterId, 16), strconv.FormatUint(resp.Header.MemberId, 16)
			for at, part := range parts {
				parts[at] = strings.NewReplacer("{cluster}", cluster, "{member}", member, "{version}", resp.Version).Replace(part)
			}
		}
	}
	address := map[string]string{"client": c.address(name), "peer": c.procs[name].Config().PeerURL.Host}[listener]
	conn, err := net.Dial("tcp", address)
	require.NoError(c.t, err)
	c.t.Cleanup(func() { conn.Close() })
	if then != "ignore" {
		go func() { _, _ = io.Copy(io.Discard, conn) }()
	}
	for _, part := range parts {
		// The member may stop reading at any time.
		_ = conn.SetWriteDeadline(time.Now().Add(${CALL_US / SECOND_US} * time.Second))
		_, _ = io.WriteString(conn, part)
		time.Sleep(10 * time.Millisecond)
	}
	if then == "reset" {
		_ = conn.(*net.TCPConn).SetLinger(0)
	}
	if then == "reset" || then == "close" {
		conn.Close()
	}
	time.Sleep(100 * time.Millisecond)
}
`;

const NUMBER = `
func (p OwnPage) number(path ...any) *big.Int {
	number, _ := new(big.Int).SetString(p.text(path...), 10)
	if number == nil {
		return new(big.Int)
	}
	return number
}
`;

const BYTES = `
func (p OwnPage) bytes(path ...any) []byte {
	decoded, _ := base64.StdEncoding.DecodeString(p.text(path...))
	return decoded
}
`;

const TEXT = `
func (p OwnPage) text(path ...any) string {
	text, _ := p.at(path...).(string)
	return text
}
`;

const AT = `
// at follows names and indexes through the JSON of the body. It gives nil for what is not there.
func (p OwnPage) at(path ...any) (value any) {
	var root map[string]any
	_ = json.NewDecoder(strings.NewReader(p.body)).Decode(&root)
	if value = root["result"]; value == nil {
		value = root
	}
	for _, part := range path {
		fields, _ := value.(map[string]any)
		items, _ := value.([]any)
		if index, isIndex := part.(int); isIndex && index < len(items) {
			value = items[index]
		} else {
			value = fields[fmt.Sprint(part)]
		}
	}
	return value
}
`;

export const GO_HTTP_HELPERS: readonly (readonly [call: string, code: string])[] = [
  ['c.connect(', CONNECT],
  ['c.http(', HTTP],
  ['.number(', NUMBER],
  ['.bytes(', BYTES],
  ['.text(', TEXT],
  ['.at(', AT],
];
