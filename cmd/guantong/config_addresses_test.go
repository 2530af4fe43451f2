package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/guantong-net/guantong/fusion/input/yamlfile"
)

// texts are the text values of a configuration by their full keys, such as "telephone.udp".
type texts map[string]string

func (c texts) file(t *testing.T) string {
	t.Helper()
	tree := make(map[string]any)
	for key, value := range c {
		section := tree
		names := strings.Split(key, ".")
		for _, name := range names[:len(names)-1] {
			if section[name] == nil {
				section[name] = make(map[string]any)
			}
			section = section[name].(map[string]any)
		}
		section[names[len(names)-1]] = value
	}
	b, err := yaml.Marshal(tree)
	if err != nil {
		t.Fatal(err)
	}
	return write(t, string(b))
}

// listening returns the default configuration with every service listening at a free port of loopback.
func listening(t *testing.T, data string) texts {
	t.Helper()
	c, err := loadConfig("")
	if err != nil {
		t.Fatal(err)
	}
	all := make(texts)
	yamlfile.Walk(reflect.ValueOf(c), func(key string, tag reflect.StructTag, v reflect.Value) {
		if v.Kind() == reflect.String && !strings.Contains(key, "[") {
			all[key] = v.String()
		}
		if tag.Get("address") == "host:port" && !strings.HasSuffix(key, "announce") {
			all[key] = "127.0.0.1:0"
		}
	})
	all["data"] = data
	return all
}

// Services are independent of each other. So each start leaves one key of every section empty, and the first
// start leaves them all empty.
func TestAServiceWithoutAnAddressIsLeftOut(t *testing.T) {
	t.Parallel()
	all := listening(t, filepath.Join(t.TempDir(), "data"))
	starts := []texts{maps.Clone(all)}
	left := make(map[string]int) // how many keys of a section were left empty
	for _, key := range slices.Sorted(maps.Keys(all)) {
		if all[key] == "" || refused(t, all, key) {
			continue
		}
		section, _, _ := strings.Cut(key, ".")
		left[section]++
		if len(starts) == left[section] {
			starts = append(starts, maps.Clone(all))
		}
		starts[0][key], starts[left[section]][key] = "", ""
	}
	for i, c := range starts {
		said := serves(t, c.file(t))
		if i == 0 && (!strings.Contains(said, "admin") || strings.Contains(said, "telephone")) {
			t.Errorf("no telephone can register, and the first start prints:\n%s", said)
		}
	}
}

// refused reports whether a key is required. Then the check and the server must name it.
func refused(t *testing.T, all texts, key string) bool {
	t.Helper()
	c := maps.Clone(all)
	c[key] = ""
	file := c.file(t)
	err := configCommand(t.Context(), []string{"check", file}, io.Discard)
	if err == nil {
		return false
	}
	section, _, _ := strings.Cut(key, ".")
	if serving := serveCommand(t.Context(), []string{"-config", file}, io.Discard, io.Discard); serving == nil || !strings.Contains(serving.Error(), section) {
		t.Errorf("%s is empty: the check says %v, the server says %v", key, err, serving)
	}
	return true
}

// serves starts a server in this process, asks whether it is ready, and stops it. It returns what the server
// printed before it named the console.
func serves(t *testing.T, file string) (said string) {
	t.Helper()
	url, said, stop := starts(t, file)
	ready(t, url, file)
	stop()
	return said
}

// starts starts a server in this process. It returns the address of the console, and what the server printed
// before that.
func starts(t *testing.T, file string) (url, said string, stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	out, in := io.Pipe()
	ended := make(chan error, 1)
	go func() {
		err := serveCommand(ctx, []string{"-config", file}, in, io.Discard)
		_ = in.CloseWithError(io.EOF)
		ended <- err
	}()
	for lines := bufio.NewScanner(out); url == "" && lines.Scan(); {
		said += lines.Text() + "\n"
		if _, after, is := strings.Cut(lines.Text(), "  console "); is {
			url = after
		}
	}
	go func() { _, _ = io.Copy(io.Discard, out) }()
	if url == "" {
		cancel()
		t.Fatalf("the server ended: %v", <-ended)
	}
	return url, said, func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}
}

func ready(t *testing.T, url, file string) {
	t.Helper()
	c, err := loadConfig(file)
	if err != nil {
		t.Fatal(err)
	}
	ca, err := os.ReadFile(filepath.Join(c.Data, "keys", "ca.pem"))
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS13}}
	defer transport.CloseIdleConnections()
	answer, err := (&http.Client{Transport: transport}).Get(url + "/readyz")
	if err != nil {
		t.Fatal(err)
	}
	_ = answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		t.Error(answer.Status)
	}
}

func TestAnAddressWithoutAValueIsTheDefault(t *testing.T) {
	c, err := loadConfig(write(t, "console:\n  listen:\ntelephone:\n  udp:\n  tcp: ~\n  tls: \"\"\nmedia:\n  listen:\n"))
	if err != nil {
		t.Fatal(err)
	}
	if c.Console.Listen == "" || c.Telephone.UDP == "" || c.Telephone.TCP == "" || c.Telephone.TLS != "" || c.Media.Listen == "" {
		t.Errorf("%+v %+v %+v", c.Console, c.Telephone, c.Media)
	}
}
