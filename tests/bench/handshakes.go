// Opens many connections with a client certificate, sends one request on each, and prints the seconds that
// this took. security_goals.py uses it.
//
// It is written in Go, like most clients of Kubernetes. A client with OpenSSL 3.0 needs as much CPU time as the
// server, which shares the machine with it. The connections come from many loopback addresses, as from many nodes.
package main

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func request(dialer *net.Dialer, server string, config *tls.Config, mustResume bool) {
	connection, err := tls.DialWithDialer(dialer, "tcp", server, config)
	must(err)
	defer connection.Close()
	_, err = io.WriteString(connection, "GET /api HTTP/1.1\r\nHost: bench\r\n\r\n")
	must(err)
	answer, err := http.ReadResponse(bufio.NewReader(connection), nil)
	must(err)
	_, err = io.Copy(io.Discard, answer.Body)
	must(err)
	if resumed := connection.ConnectionState().DidResume; answer.StatusCode != 200 || resumed != mustResume {
		log.Fatalf("unexpected result: status %d, resumed %v", answer.StatusCode, resumed)
	}
}

func main() {
	server := flag.String("server", "127.0.0.1:6443", "address of the api-server")
	ca := flag.String("ca", "", "file with the server's CA")
	client := flag.String("client", "", "path of the client's certificate and key, without .crt and .key")
	count := flag.Int64("count", 1, "number of connections")
	addresses := flag.Int("addresses", 16, "number of source addresses for the 16 clients")
	resumes := flag.Bool("resume", false, "resume the session of the previous connection")
	flag.Parse()
	authority, err := os.ReadFile(*ca)
	must(err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	certificate, err := tls.LoadX509KeyPair(*client+".crt", *client+".key")
	must(err)

	var begun int64
	var clients sync.WaitGroup
	began := time.Now()
	for number := 0; number < 16; number++ {
		config := &tls.Config{RootCAs: roots, Certificates: []tls.Certificate{certificate}}
		if *resumes {
			config.ClientSessionCache = tls.NewLRUClientSessionCache(1)
		}
		dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 1, byte(1+number%*addresses))}}
		clients.Add(1)
		go func() {
			defer clients.Done()
			for isFirst := true; atomic.AddInt64(&begun, 1) <= *count; isFirst = false {
				request(dialer, *server, config, *resumes && !isFirst)
			}
		}()
	}
	clients.Wait()
	fmt.Println(time.Since(began).Seconds())
}
