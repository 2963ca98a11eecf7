// Command client runs the requests of ../client.ts with go-zookeeper. Its calls block, so each has a goroutine.
package main

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"hash/adler32"
	"io"
	"net"
	"os"
	"strconv"
	"time"

	"github.com/go-zookeeper/zk"
)

type request struct {
	id, operation, path             string
	bytes, seed, mode, ttlMs, count int
}

var errorCodes = map[error]int{
	zk.ErrConnectionClosed: -4, zk.ErrNoServer: -4, io.EOF: -4, zk.ErrBadArguments: -8,
	zk.ErrNoNode: -101, zk.ErrNoAuth: -102, zk.ErrNodeExists: -110, zk.ErrSessionExpired: -112,
}

var states = map[zk.State]string{
	zk.StateHasSession: "connected", zk.StateDisconnected: "disconnected", zk.StateExpired: "expired",
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func (r request) data() []byte {
	data := make([]byte, r.bytes)
	for index := range data {
		data[index] = byte((r.seed + index) % 251)
	}
	return data
}

func (r request) acl() []zk.ACL {
	acl := zk.WorldACL(zk.PermAll)
	for index := 0; index < r.count; index++ {
		acl = append(acl, zk.ACL{Perms: zk.PermRead, Scheme: "digest", ID: fmt.Sprintf("user-%d:hash", index)})
	}
	return acl
}

func describe(data []byte) string {
	return fmt.Sprint(len(data), adler32.Checksum(data))
}

func (r request) run(conn *zk.Conn) (result any, err error) {
	switch r.operation {
	case "create":
		switch r.mode {
		case zk.FlagContainer:
			_, err = conn.CreateContainer(r.path, r.data(), zk.FlagContainer, r.acl())
		case zk.FlagTTL:
			_, err = conn.CreateTTL(r.path, r.data(), zk.FlagTTL, r.acl(), time.Duration(r.ttlMs)*time.Millisecond)
		default:
			_, err = conn.Create(r.path, r.data(), int32(r.mode), r.acl())
		}
	case "set":
		stat, err := conn.Set(r.path, r.data(), -1)
		if err != nil {
			return "", err
		}
		return stat.Version, nil
	case "get":
		data, _, err := conn.Get(r.path)
		return describe(data), err
	case "watch":
		data, _, _, err := conn.GetW(r.path)
		return describe(data), err
	case "children":
		children, _, err := conn.Children(r.path)
		return len(children), err
	case "acl":
		acl, _, err := conn.GetACL(r.path)
		return len(acl), err
	case "delete":
		err = conn.Delete(r.path, -1)
	case "sync":
		_, err = conn.Sync(r.path)
	case "auth":
		err = conn.AddAuth("digest", []byte(r.path))
	case "multi":
		creates := make([]any, r.count)
		for index := range creates {
			creates[index] = &zk.CreateRequest{Path: fmt.Sprint(r.path, "/", index), Acl: zk.AuthACL(zk.PermAll)}
		}
		_, err = conn.Multi(creates...)
	default:
		panic(r.operation)
	}
	return "", err
}

func (r request) answer(conn *zk.Conn) {
	result, err := r.run(conn)
	if err == nil {
		fmt.Println(r.id, 0, result)
	} else if code, isKnown := errorCodes[err]; isKnown {
		fmt.Println(r.id, code)
	} else if errors.As(err, new(*net.OpError)) {
		fmt.Println(r.id, -4)
	} else {
		fmt.Println(r.id, -1, err)
	}
}

func dial(network, address string, timeout time.Duration) (net.Conn, error) {
	if len(os.Args) < 4 {
		return net.DialTimeout(network, address, timeout)
	}
	keys, roots := os.Args[3]+"/keys.pem", x509.NewCertPool()
	roots.AppendCertsFromPEM(must(os.ReadFile(os.Args[3] + "/trusted.pem")))
	config := &tls.Config{Certificates: []tls.Certificate{must(tls.LoadX509KeyPair(keys, keys))}, RootCAs: roots}
	// The library allows 1 s, which is too short for a handshake on a busy machine.
	return tls.Dial(network, address, config)
}

func report(event zk.Event) {
	if event.Type != zk.EventSession {
		fmt.Println("event", int(event.Type), event.Path)
	} else if state, isKnown := states[event.State]; isKnown {
		fmt.Println("state", state)
	}
}

func main() {
	timeout := time.Duration(must(strconv.Atoi(os.Args[2]))) * time.Millisecond
	conn, _, err := zk.Connect(os.Args[1:2], timeout, zk.WithDialer(dial), zk.WithEventCallback(report),
		zk.WithMaxConnBufferSize(16<<20))
	defer must(conn, err).Close()
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var r request
		must(fmt.Sscan(lines.Text(), &r.id, &r.operation, &r.path, &r.bytes, &r.seed, &r.mode, &r.ttlMs, &r.count))
		go r.answer(conn)
	}
}
