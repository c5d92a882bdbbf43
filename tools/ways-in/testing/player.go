// Sends the requests in its argument to a member, one after the other, and ignores what the responses say.
// It needs only the standard library, because its requests are encoded already.
package main

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"io"
	"log"
	"net/http"
	"os"
	"time"
)

type step struct {
	// "sleep", "call", "send" (a message on the stream of its method) or "http".
	Op     string
	Us     int64
	Method string
	Path   string
	Body   []byte
	// The user whose token is sent, and the one whose token the response contains.
	As, Login string
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func framed(message []byte) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message))), message...)
}

// tokenIn returns the field after the header of an AuthenticateResponse.
func tokenIn(response []byte) string {
	for rest := response[5:]; len(rest) > 0; {
		size, sizeLength := binary.Uvarint(rest[1:])
		field := rest[1+sizeLength:][:size]
		if rest[0]>>3 == 2 {
			return string(field)
		}
		rest = rest[1+sizeLength+len(field):]
	}
	return ""
}

// exchange returns the body of the response, or what has arrived of it.
func exchange(client *http.Client, request *http.Request) []byte {
	response, err := client.Do(request)
	if err != nil {
		return nil
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	return body
}

func main() {
	var steps []step
	must(0, json.Unmarshal([]byte(os.Args[1]), &steps))
	member := os.Getenv("ETCDCTL_ENDPOINTS")
	var http2 http.Protocols
	http2.SetUnencryptedHTTP2(true)
	grpc := &http.Client{Transport: &http.Transport{Protocols: &http2, MaxConnsPerHost: 1}}
	tokens := map[string]string{}
	streams := map[string]*io.PipeWriter{}
	rpc := func(s step, body io.Reader) *http.Request {
		request := must(http.NewRequest("POST", member+s.Path, body))
		request.Header.Set("content-type", "application/grpc")
		request.Header.Set("te", "trailers")
		if token := tokens[s.As]; token != "" {
			request.Header.Set("token", token)
		}
		return request
	}
	for _, s := range steps {
		switch s.Op {
		case "sleep":
			time.Sleep(time.Duration(s.Us) * time.Microsecond)
		case "call":
			if body := exchange(grpc, rpc(s, bytes.NewReader(framed(s.Body)))); s.Login != "" && len(body) > 0 {
				tokens[s.Login] = tokenIn(body)
			}
		case "send":
			if streams[s.Path] == nil {
				reader, writer := io.Pipe()
				streams[s.Path] = writer
				go exchange(grpc, rpc(s, reader))
			}
			streams[s.Path].Write(framed(s.Body))
		case "http":
			request := must(http.NewRequest(s.Method, member+s.Path, bytes.NewReader(s.Body)))
			request.Header.Set("content-type", "application/x-www-form-urlencoded")
			exchange(http.DefaultClient, request)
		}
	}
}
