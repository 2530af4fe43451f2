// Command guantong-demo starts an invented county in a typhoon on this machine, and prints the address of a page
// that cuts its links and its power. testbed/demo/README.md describes it.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"

	"github.com/guantong-net/guantong/testbed/demo"
)

func main() {
	server := flag.String("server", "", "the program guantong; default: the one beside this program")
	terminal := flag.String("terminal", "", "the program guantong-field; default: the one beside this program")
	flag.Usage = func() {
		fmt.Fprintln(os.Stderr, "guantong-demo starts an invented county on this machine, and prints its page's address.")
		flag.PrintDefaults()
	}
	if flag.Parse(); flag.NArg() > 0 {
		flag.Usage()
		os.Exit(2)
	}
	if err := run(*server, *terminal); err != nil {
		fmt.Fprintln(os.Stderr, "guantong-demo:", err)
		os.Exit(1)
	}
}

func run(server, terminal string) error {
	server, err1 := find(server, "guantong")
	terminal, err2 := find(terminal, "guantong-field")
	if err := errors.Join(err1, err2); err != nil {
		return fmt.Errorf("%w\nUse \"make demo\", or: go install github.com/guantong-net/guantong/cmd/...@latest", err)
	}
	signal.Ignore(syscall.SIGPIPE) // a closed output must not end it before it has cleaned up
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	return demo.Run(ctx, server, terminal, os.Stdout)
}

// find returns a program's absolute path. By default it takes none from PATH, which may hold another release.
func find(path, name string) (string, error) {
	if path == "" {
		self, err := os.Executable()
		if err != nil {
			return "", err
		}
		path = filepath.Join(filepath.Dir(self), name)
	}
	found, err := exec.LookPath(path)
	if err != nil {
		return "", fmt.Errorf("the program %s is missing", path)
	}
	return filepath.Abs(found)
}
