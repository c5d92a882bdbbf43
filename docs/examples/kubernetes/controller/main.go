// A controller that makes one ConfigMap for each order, and then checks its own work.
// Without -fixed it has a classic bug: it lets the API server choose each name, and creates again after an error.
package main

import (
	"crypto/tls"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"strings"
	"time"
)

const configMaps = "/api/v1/namespaces/default/configmaps"

var server = flag.String("server", "https://apiserver:6443", "the URL of kube-apiserver")
var fixed = flag.Bool("fixed", false, "derive each name from its order")

// The API server of this example signs its own certificate.
var client = http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}

// send repeats a request until it succeeds, or the object exists already.
func send(method, path, body string) []byte {
	for ; ; time.Sleep(200 * time.Millisecond) {
		request, _ := http.NewRequest(method, *server+path, strings.NewReader(body))
		request.Header.Set("Authorization", "Bearer example-token")
		response, err := client.Do(request)
		if err != nil {
			continue
		}
		text, err := io.ReadAll(response.Body)
		response.Body.Close()
		if err == nil && (response.StatusCode < 300 || response.StatusCode == http.StatusConflict) {
			return text
		}
		if method == "POST" {
			log.Printf("%s %s: %s", method, path, response.Status)
		}
	}
}

func main() {
	flag.Parse()
	send("GET", "/readyz", "")
	send("GET", "/api/v1/namespaces/default", "")
	log.Print("ready")
	field := "generateName"
	if *fixed {
		field = "name"
	}
	for order := 1; order <= 10; order++ {
		time.Sleep(200 * time.Millisecond)
		send("POST", configMaps, fmt.Sprintf(`{"metadata": {%q: "order%d", "labels": {"order": "%[2]d"}}}`, field, order))
		var list struct{ Items []any }
		if err := json.Unmarshal(send("GET", fmt.Sprint(configMaps, "?labelSelector=order%3D", order), ""), &list); err != nil {
			log.Fatal(err)
		}
		if len(list.Items) != 1 {
			log.Fatalf("order %d has %d ConfigMaps", order, len(list.Items))
		}
	}
}
