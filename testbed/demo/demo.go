package demo

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/testbed/demo/county"
	"github.com/guantong-net/guantong/testbed/demo/page"
	"github.com/guantong-net/guantong/testbed/demo/proxy"
)

// Run starts the county with the programs guantong and guantong-field, prints the page's address, and serves
// until ctx ends.
func Run(ctx context.Context, server, terminal string, out io.Writer) (err error) {
	temporary, err := filepath.Abs(os.TempDir())
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp(temporary, "guantong-demo-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	c, err := county.Start(ctx, county.Config{Server: server, Terminal: terminal, Dir: dir,
		Progress: func(step county.Text) { fmt.Fprintf(out, "%s · %s …\n", step.ZH, step.EN) }})
	if err == nil {
		defer c.Close()
		err = serve(ctx, c, out)
	}
	if ctx.Err() != nil {
		return nil // the visitor has ended it
	}
	return err
}

func serve(ctx context.Context, c *county.County, out io.Writer) error {
	servers, ctx := errgroup.WithContext(ctx)
	listen := func(port string, h http.Handler) net.Addr {
		l, err := net.Listen("tcp", "127.0.0.1:"+port)
		if err != nil {
			servers.Go(func() error { return err })
			return nil
		}
		s := &http.Server{Handler: h, ReadHeaderTimeout: time.Minute}
		context.AfterFunc(ctx, func() { _ = s.Close() })
		servers.Go(func() error { return s.Serve(l) })
		return l.Addr()
	}
	p := page.New(c, rand.Text())
	for _, console := range c.Consoles() {
		name, port, _ := net.SplitHostPort(console.Announced)
		if listen(port, p.Entrance(proxy.New(name, console.Address, console.Trust))) == nil {
			return servers.Wait()
		}
	}
	if address := listen("0", p.Handler()); address != nil {
		fmt.Fprintf(out, "\n请用本机浏览器打开 · Open this in a browser on this machine:\n\n    http://%s%s\n\n"+
			"按 Ctrl-C 结束，数据随即删除 · Ctrl-C ends it and deletes its data.\n", address, p.Path())
	}
	return servers.Wait()
}
