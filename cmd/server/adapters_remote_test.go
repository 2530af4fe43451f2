package server

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/testbed/peer"
)

func TestAnAdapterOnAnotherMachineNeedsItsTokenAndItsLatestConnectionCounts(t *testing.T) {
	t.Parallel()
	file, err := outside.TokenFile(t.TempDir())
	noError(t, err)
	token, err := os.ReadFile(file)
	noError(t, err)
	o := startWith(t, `adapters: [{name: 集群, roles: [radio, handsets], token_file: %q, talkgroups: [{number: 9001, group: 0001}]}]`, file)
	connect := func(token string) (status int, _ *tls.Conn, _ *bufio.Reader) {
		c, err := tls.Dial("tcp", o.node.HTTP, peer.Pinned(o.node.Trust))
		noError(t, err)
		t.Cleanup(func() { _ = c.Close() })
		noError(t, c.SetDeadline(time.Now().Add(time.Minute)))
		fmt.Fprintf(c, "GET /gateways/%%E9%%9B%%86%%E7%%BE%%A4/ HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\n"+
			"Connection: Upgrade\r\nUpgrade: guantong-adapter\r\n\r\n", o.node.HTTP, strings.TrimSpace(token))
		lines := bufio.NewReader(c)
		answer, err := http.ReadResponse(lines, nil)
		noError(t, err)
		return answer.StatusCode, c, lines
	}
	if status, _, _ := connect("a wrong token of enough length"); status != http.StatusUnauthorized {
		t.Errorf("a wrong token gets %d", status)
	}
	o.awaitAPIText("/gateways", "was refused: wrong_token")

	status, _, first := connect(string(token))
	const start = `{"type":"start","version":1,"role":"radio handsets","name":"集群","talkgroups":"9001"}` + "\n"
	if line, err := first.ReadString('\n'); status != http.StatusSwitchingProtocols || line != start {
		t.Fatalf("%d: %s, %v", status, line, err)
	}
	_, second, _ := connect(string(token))
	if _, err := io.Copy(io.Discard, first); os.IsTimeout(err) {
		t.Error("the first connection stays open")
	}
	fmt.Fprintln(second, `{"type":"sos","id":"1","from":"7012345"}`) // it is taken even before hello
	o.awaitAlarm("电台 7012345 发出紧急告警")
}
