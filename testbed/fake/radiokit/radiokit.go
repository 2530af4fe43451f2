package radiokit

import (
	"bufio"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
)

// Lat and Lon are the place that every radio tells when it is asked.
const Lat, Lon = 28.45, 119.48

// Kit is a radio system whose radios answer by themselves.
type Kit struct {
	listener net.Listener
	echo     bool
	running  sync.WaitGroup

	mu      sync.Mutex
	client  net.Conn
	logins  int
	stunned map[string]bool // by the radios that are on
	got     [][]string
}

// Start starts a kit with radios that are on. With echo, they send all speech and texts back.
func Start(echo bool, radios ...string) (*Kit, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	k := &Kit{listener: l, echo: echo, stunned: make(map[string]bool)}
	for _, r := range radios {
		k.stunned[r] = false
	}
	k.running.Go(k.accept)
	return k, nil
}

// Port is where it listens.
func (k *Kit) Port() string { return fmt.Sprint(k.listener.Addr().(*net.TCPAddr).Port) }

// Close stops it.
func (k *Kit) Close() error {
	err := k.listener.Close()
	k.mu.Lock()
	k.logOut()
	k.mu.Unlock()
	k.running.Wait()
	return err
}

func (k *Kit) logOut() {
	if k.client != nil {
		_ = k.client.Close()
	}
}

// accept lets each log-in end the one before.
func (k *Kit) accept() {
	for {
		c, err := k.listener.Accept()
		if err != nil {
			return
		}
		k.mu.Lock()
		k.logOut()
		k.client = c
		k.logins++
		k.mu.Unlock()
		k.running.Go(func() {
			for lines := bufio.NewScanner(c); lines.Scan(); {
				k.take(strings.Fields(lines.Text()))
			}
		})
	}
}

// Logins counts the log-ins.
func (k *Kit) Logins() int {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.logins
}

// Say writes a line to the adapter.
func (k *Kit) Say(words ...any) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.say(words...)
}

func (k *Kit) say(words ...any) {
	if k.client != nil {
		_, _ = fmt.Fprintln(k.client, words...) // a line for an adapter that has gone is lost
	}
}

// SwitchOff switches a radio off.
func (k *Kit) SwitchOff(radio string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	delete(k.stunned, radio)
	k.say("OFF", radio)
}

// Got returns the adapter's lines that begin with some words.
func (k *Kit) Got(beginning ...string) (lines [][]string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, words := range k.got {
		if len(words) >= len(beginning) && slices.Equal(words[:len(beginning)], beginning) {
			lines = append(lines, words)
		}
	}
	return lines
}

func (k *Kit) take(words []string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.got = append(k.got, words)
	words = append(slices.Clip(words), "", "", "", "")
	switch verb, a := words[0], words[1]; verb {
	case "LIST":
		for radio, stunned := range k.stunned {
			k.say("ON", radio, map[bool]string{true: "STUNNED"}[stunned])
		}
	case "PTT", "PCM", "REL":
		if k.echo {
			k.say(verb, a, words[2])
		}
	case "CALL":
		if _, on := k.stunned[a]; on {
			k.say("CONN", a)
		} else {
			k.say("DISC", a, "no_answer")
		}
	case "SDS", "PING", "POLL", "STUN", "WAKE":
		k.ask(verb, a, words[2], words[3])
	}
}

func (k *Kit) ask(verb, tag, radio, text string) {
	if _, on := k.stunned[radio]; !on {
		k.say("NAK", tag, "unreachable")
		return
	}
	k.say("ACK", tag)
	switch verb {
	case "SDS":
		if k.say("DLV", tag); k.echo {
			k.say("SDS", radio, text)
		}
	case "POLL":
		k.say("GPS", radio, Lat, Lon)
	case "STUN", "WAKE":
		k.stunned[radio] = verb == "STUN"
	}
}
