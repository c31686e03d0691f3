package adminserver

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"testing"
)

func TestARefusedClientCanFinishSending(t *testing.T) {
	socket := filepath.Join(t.TempDir(), "s")
	open(t, "unix:"+socket, &fake{})
	conn, err := net.Dial("unix", socket)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	const size = 512 << 10 // more than the socket holds
	_, err = fmt.Fprintf(conn, "POST %sControl/Ask HTTP/1.1\r\nHost: localhost\r\nSec-Fetch-Site: cross-site\r\nConnection: close\r\n"+
		"Content-Length: %d\r\n\r\n%s", rpcPath, size, make([]byte, size))
	if err != nil {
		t.Fatal(err)
	}
	answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil || answer.StatusCode != http.StatusForbidden {
		t.Fatalf("%+v, %v", answer, err)
	}
}
