// Does one thing that is unusual for etcd, and usual for other programs.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"time"
)

func check(err error) {
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

func put(value string) {
	url := strings.Split(os.Getenv("ETCDCTL_ENDPOINTS"), ",")[0] + "/v3/kv/put"
	_, err := http.Post(url, "application/json", strings.NewReader(`{"key": "YQ==", "value": "`+value+`"}`))
	check(err)
}

func putWithTls(showsCertificate bool) {
	authority, err := os.ReadFile("etcd.crt")
	check(err)
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM(authority)
	if showsCertificate {
		own, err := tls.LoadX509KeyPair("etcd.crt", "etcd.key")
		check(err)
		config.Certificates = []tls.Certificate{own}
	}
	client := http.Client{Transport: &http.Transport{TLSClientConfig: config}}
	url := strings.Split(os.Getenv("ETCDCTL_ENDPOINTS"), ",")[0] + "/v3/kv/put"
	response, err := client.Post(url, "application/json", strings.NewReader(`{"key": "YQ=="}`))
	check(err)
	fmt.Println(url, response.Status)
}

// It ends only if its goroutine is preempted.
func selectLoop() {
	done, never := make(chan bool), make(chan bool)
	go close(done)
	for {
		select {
		case <-done:
			return
		case <-never:
		default:
		}
	}
}

func main() {
	switch os.Args[1] {
	case "works":
		selectLoop()
		reader, writer, err := os.Pipe()
		check(err)
		go func() {
			value, err := os.ReadFile(os.Getenv("VALUE_FILE"))
			check(err)
			writer.Write(value)
			writer.Close()
		}()
		value, err := io.ReadAll(reader)
		check(err)
		put(string(value))
		time.Sleep(200 * time.Millisecond)
		fmt.Print("12:00 etcdsim: mark stored\nno newline")
		os.Exit(7)
	case "fork":
		exec.Command("/bin/true").Run()
	case "lookup":
		check(exec.Command("docker").Run())
	case "version":
		_, err := http.Get(strings.Split(os.Getenv("ETCDCTL_ENDPOINTS"), ",")[0] + "/version")
		check(err)
	case "tls":
		putWithTls(os.Args[2] == "with-certificate")
	case "local":
		_, err := http.Post("http://localhost:"+os.Args[2]+"/v3/kv/put", "application/json", strings.NewReader(`{"key": "YQ=="}`))
		check(err)
	case "spin":
		closed := make(chan bool)
		close(closed)
		go func() {
			for {
				select {
				case <-closed:
				case <-make(chan bool):
				}
			}
		}()
		put("MQ==")
		time.Sleep(time.Second)
	case "quick":
		put("MQ==")
	case "hang":
		put("MQ==")
		check(http.ListenAndServe(":8080", nil))
	}
}
