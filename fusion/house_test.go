package fusion_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/guantong-net/guantong/"

// pkg is one package of the module as the go command sees it.
type pkg struct {
	ImportPath   string
	Dir          string
	Imports      []string
	GoFiles      []string
	TestImports  []string
	XTestImports []string
}

func packages(t *testing.T) []pkg {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", "list", "-json=ImportPath,Dir,Imports,GoFiles,TestImports,XTestImports", module+"...")
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	var list []pkg
	for d := json.NewDecoder(bytes.NewReader(out)); ; {
		var p pkg
		if err := d.Decode(&p); errors.Is(err, io.EOF) {
			return list
		} else if err != nil {
			t.Fatal(err)
		}
		list = append(list, p)
	}
}

func within(path string, folders ...string) bool {
	return slices.ContainsFunc(folders, func(f string) bool { return path == f || strings.HasPrefix(path, f+"/") })
}

// pure packages use no clock, randomness, goroutines or I/O, so the same inputs give the same outputs on
// every node.
var pure = []string{"fusion/state", "fusion/floor", "fusion/bearer", "fusion/relay/op", "fusion/relay/bundle",
	"fusion/relay/compact", "fusion/relay/queue", "fusion/relay/tree", "fusion/relay/locations", "fusion/warning",
	"fusion/reply"}

// isPure reports whether a package must be pure. The readers of warning files are exempt: they only share
// the folder of a pure package.
func isPure(path string) bool {
	return within(path, pure...) && !within(path, "fusion/warning/capxml", "fusion/warning/warningfile")
}

// impure is what pure packages may not import.
var impure = []string{"os", "net", "sync", "math/rand", "crypto/rand", "io/fs", "syscall", "runtime"}

// owners lists the only folders that may import each library. Tests may use any of them as peers.
var owners = map[string][]string{
	"github.com/hashicorp/raft":     {"cluster"},
	"github.com/hashicorp/raft-wal": {"cluster/raftlog"},
	"github.com/dgraph-io/badger":   {"cluster/store"},
	"github.com/minio/minio-go":     {"cluster/backup/s3"},
	"github.com/pion/webrtc":        {"clients/webrtc", "clients/sdk"},
	"github.com/pion/ice":           {"clients/webrtc", "clients/sdk"},
	"github.com/pion/dtls":          {"clients/webrtc", "clients/sdk"},
	"github.com/pion/stun":          {"clients/webrtc", "clients/sdk"},
	"github.com/thesyncim/gopus":    {"fusion/voice/codec", "testbed/rig/load"}, // which plays browsers
	"github.com/quic-go/quic-go":    {"cluster/mux", "transports/internet"},
	"github.com/emiago/sipgo":       {"transports/telephone", "transports/camera", "transports/sipstack", "testbed"},
	"go.bug.st/serial":              {"transports/serial"},
	"github.com/urfave/cli":         {"cmd/internal/cmdline"},
	"github.com/emmansun/gmsm":      {"transports/warnings/broadcast", "testbed/fake/outside"},
	"github.com/chromedp":           {"testbed"},
	"modernc.org/sqlite":            {"fusion/basemap/mbtiles"},

	"github.com/bluenviron/gortsplib":   {"transports/camera/rtsp", "testbed/fake/ipcamera"},
	"github.com/bluenviron/gohlslib":    {"clients/hls"},
	"github.com/bluenviron/gortmplib":   {"transports/camera/rtmp"},
	"github.com/asticode/go-astits":     {"transports/camera/srt"},
	"github.com/datarhei/gosrt":         {"transports/camera/srt"},
	"github.com/bluenviron/mediacommon": {"transports/camera", "fusion/video/frame", "fusion/video/recorder", "fusion/journal/mp4"},
	"github.com/klauspost/reedsolomon":  {"fusion/video/remote", "fusion/relay/compact/post", "fusion/relay/thin"},

	"software.sslmate.com/src/go-pkcs12": {"clients/tak"},

	"github.com/miekg/dns": {"clients/acmecert/dnszone"},
}

// TestPackagesWithoutTheRaceDetectorAreCalm looks for goroutines in the packages that the Makefile tests without it.
func TestPackagesWithoutTheRaceDetectorAreCalm(t *testing.T) {
	makefile, err := os.ReadFile("../Makefile")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(makefile), "\nCALM := ")
	list, _, _ := strings.Cut(strings.ReplaceAll(rest, "\\\n", " "), "\n")
	withoutRace := strings.Fields(list)
	for _, p := range pure {
		if !slices.Contains(withoutRace, p) {
			t.Errorf("%s is pure, and not in the Makefile's list", p)
		}
	}
	for _, folder := range withoutRace {
		err := filepath.WalkDir(filepath.Join("..", folder), func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") {
				return err
			}
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
			if err != nil {
				return err
			}
			ast.Inspect(file, func(n ast.Node) bool {
				if _, starts := n.(*ast.GoStmt); starts {
					t.Errorf("%s starts a goroutine", path)
				}
				return true
			})
			for _, imp := range file.Imports {
				if imp.Path.Value == `"sync"` || imp.Path.Value == `"testing/synctest"` || strings.HasSuffix(imp.Path.Value, `/testbed/rig/bubble"`) {
					t.Errorf("%s imports %s", path, imp.Path.Value)
				}
			}
			return nil
		})
		if err != nil {
			t.Error(err)
		}
	}
}

func TestPackagesImportWhatTheDesignAllows(t *testing.T) {
	for _, p := range packages(t) {
		pkgPath := strings.TrimPrefix(p.ImportPath, module)
		for _, imp := range p.Imports {
			if why := forbidden(pkgPath, imp); why != "" {
				t.Errorf("%s imports %s: %s", pkgPath, imp, why)
			}
		}
	}
}

// network returns the transport that a package belongs to: transports/internet for transports/internet/tcpcl.
// Each gateway under transports/warnings is a network of its own.
func network(pkgPath string) string {
	folders, depth := strings.Split(pkgPath, "/"), 2
	if within(pkgPath, "transports/warnings") {
		depth = 3
	}
	return strings.Join(folders[:min(len(folders), depth)], "/")
}

// siteRig is test code that needs internal packages of cmd, so it can't be in testbed.
const siteRig = "cmd/internal/sitetest"

// appliers keep a record, or must know how commands and ops are declared. All others only read, through package state.
var appliers = []string{"fusion/state", "fusion/relay", "cluster", "clients/field", "clients/api", "clients/roster",
	"clients/internal/apitest", "cmd", "testbed"}

// forbidden returns why the package at pkgPath must not import imp, or "" if it may.
func forbidden(pkgPath, imp string) string {
	target, inModule := strings.CutPrefix(imp, module)
	switch {
	case pkgPath == "fusion" && (inModule || strings.Contains(imp, ".")):
		return "package fusion imports the standard library only"
	case within(pkgPath, "fusion") && inModule && !within(target, "fusion"):
		return "fusion declares the interfaces that it needs"
	case isPure(pkgPath) && within(imp, impure...):
		return "a pure package has no I/O, no locks and no chance"
	case isPure(pkgPath) && inModule && target != "fusion" && !isPure(target):
		return "a pure package imports pure ones only"
	case within(target, "fusion/state/apply", "fusion/state/rulebook") && !within(pkgPath, appliers...):
		return "only who keeps a record links its rules"
	case within(pkgPath, "clients") && inModule && within(target, "cluster"):
		return "clients import no cluster"
	case inModule && within(target, "testbed") && !within(pkgPath, "testbed", "cmd/guantong-drill", "cmd/guantong-demo", siteRig),
		target == siteRig:
		return "only tests, the drills and the demonstration import testbed"
	case within(pkgPath, "transports") && inModule && within(target, "transports") && target != "transports" &&
		!within(target, "transports/capture", "transports/kind", "transports/outbox", "transports/serial",
			"transports/sipstack", "transports/httpgate", network(pkgPath)):
		return "transports do not import one another"
	case within(pkgPath, "clients/tak") && inModule && within(target, "clients/mumble"),
		within(pkgPath, "clients/mumble") && inModule && within(target, "clients/tak"):
		return "gateways share fusion/inbox, and do not import one another"
	case within(pkgPath, "transports", "cluster", "clients") && inModule && within(target, "cmd"):
		return "only cmd wires"
	}
	for lib, allowed := range owners {
		if within(imp, lib) && !within(pkgPath, allowed...) {
			return "its owner is " + strings.Join(allowed, ", ")
		}
	}
	return ""
}

// Every package under transports that has a Run method must test it with package leaks.
func TestNothingOutlivesAGateway(t *testing.T) {
	for _, p := range packages(t) {
		pkgPath := strings.TrimPrefix(p.ImportPath, module)
		if !within(pkgPath, "transports") || slices.Contains(slices.Concat(p.TestImports, p.XTestImports), module+"testbed/check/leaks") {
			continue
		}
		for _, file := range p.GoFiles {
			code, err := os.ReadFile(filepath.Join(p.Dir, file))
			if err != nil {
				t.Fatal(err)
			}
			if bytes.Contains(code, []byte(") Run(ctx context.Context")) {
				t.Errorf("%s: run it in a test by testbed/check/leaks", filepath.Join(pkgPath, file))
			}
		}
	}
}

func TestEveryPackageSaysWhatItIsFor(t *testing.T) {
	for _, p := range packages(t) {
		pkgPath := strings.TrimPrefix(p.ImportPath, module)
		if within(pkgPath, "cmd") {
			continue
		}
		if _, err := os.Stat(filepath.Join(p.Dir, "doc.go")); err != nil {
			t.Errorf("%s has no doc.go", pkgPath)
		}
	}
}

// A gateway calls fusion/dispatch with an actor. A made-up request would tie its rules to a route's handler.
func TestNoGatewayMakesUpARequest(t *testing.T) {
	literal := regexp.MustCompile(`http\.Request\{|new\(http\.Request\)|httptest\.NewRequest`)
	// These pass on a client's real request: from its WebSocket, and to another node.
	forwarders := []string{"clients/api/socket_request.go", "clients/api/forward.go"}
	for _, p := range packages(t) {
		pkgPath := strings.TrimPrefix(p.ImportPath, module)
		for _, file := range p.GoFiles {
			code, err := os.ReadFile(filepath.Join(p.Dir, file))
			if err != nil {
				t.Fatal(err)
			}
			name := pkgPath + "/" + file
			built := pkgPath == "clients/api" && bytes.Contains(code, []byte("http.NewRequest"))
			if (built && !slices.Contains(forwarders, name)) || (!within(pkgPath, "testbed") && literal.Match(code)) {
				t.Errorf("%s makes up an http.Request: call fusion/dispatch with an actor", name)
			}
		}
	}
}

const (
	maxFileLines = 800
	maxFuncLines = 80
)

func TestFilesAndFunctionsAreShort(t *testing.T) {
	err := filepath.WalkDir("..", func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && (d.Name() == "node_modules" || strings.HasPrefix(d.Name(), ".") && path != "..") {
			return filepath.SkipDir
		}
		if filepath.Ext(path) == ".go" {
			checkFile(t, path)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func checkFile(t *testing.T, path string) {
	t.Helper()
	set := token.NewFileSet()
	f, err := parser.ParseFile(set, path, nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	if n := set.Position(f.End()).Line; n > maxFileLines {
		t.Errorf("%s has %d lines", path, n)
	}
	ast.Inspect(f, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && types.ExprString(call.Fun) == "synctest.Test" && f.Name.Name != "bubble" {
			t.Errorf("%s: use bubble.Test, since synctest.Test can crash the race detector", set.Position(n.Pos()))
		}
		return true
	})
	for _, d := range f.Decls {
		fn, ok := d.(*ast.FuncDecl)
		if !ok {
			continue
		}
		if fn.Name.Name == "init" && fn.Recv == nil {
			t.Errorf("%s has an init()", path)
		}
		if n := set.Position(fn.End()).Line - set.Position(fn.Pos()).Line; n > maxFuncLines && !strings.HasSuffix(path, "_test.go") {
			t.Errorf("%s: %s has %d lines", path, fn.Name.Name, n)
		}
	}
}
