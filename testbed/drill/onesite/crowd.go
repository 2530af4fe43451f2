package onesite

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/crowd"
)

// crowdScenes lists the scenes that follow the enrolment, in their order.
const crowdScenes = "idle,talk,access,page,confirm,restart"

// crowdBench is the benchmark crowd.
type crowdBench struct {
	drill       *harness.Drill
	options     crowd.Options
	nodes       int
	scenes      []string
	profiles    string                  // folder; empty: none
	wideTalkers bool                    // their speech must be converted for their listeners
	costs       map[string][]costSample // by figure, the smallest crowd first
}

// crowdRun measures one size of crowd at a new server.
type crowdRun struct {
	*crowdBench
	size                  int
	server                *peer.Server // the node whose address all phones open
	servers               []*peer.Server
	admin                 *peer.API
	site                  *crowd.Site
	dispatcher, colleague *crowd.Phone
	phones                []*crowd.Phone
	teams                 []*crowdTeam
}

// BenchCrowd measures what crowds of phones cost one server, and how the costs grow.
func BenchCrowd(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	b := &crowdBench{drill: d, costs: map[string][]costSample{}}
	phones := fs.String("phones", "200,1000,5000", "sizes of the crowd")
	scenes := fs.String("scenes", crowdScenes, "what follows the enrolment; enrol: nothing")
	fs.StringVar(&b.profiles, "profiles", "", "folder for the server's CPU and heap profiles (costs some CPU itself)")
	fs.IntVar(&b.nodes, "nodes", 1, "nodes of the site; with several, each cost is the busiest one's, and none restarts")
	fs.BoolVar(&b.options.Released, "released-page", false, "phones do what the released page does")
	fs.IntVar(&b.options.PacketMS, "ptime", 60, "ms of speech in a packet to a phone: 20 or 60")
	fs.BoolVar(&b.wideTalkers, "wide-talkers", false, "talkers send 20 ms at 32 kbit/s, whatever their listeners take")
	return func(ctx context.Context) error {
		sizes, err := b.readFlags(*phones, *scenes)
		if err != nil {
			return fmt.Errorf("bench crowd: %w", err)
		}
		defer debug.SetGCPercent(debug.SetGCPercent(200)) // the phones share the cores with the server
		defer b.reportExponents()
		for _, size := range sizes {
			if err := (&crowdRun{crowdBench: b, size: size}).play(ctx); err != nil {
				return fmt.Errorf("%d phones: %w", size, err)
			}
		}
		return nil
	}
}

func (b *crowdBench) readFlags(phones, scenes string) (sizes []int, err error) {
	for word := range strings.SplitSeq(phones, ",") {
		n, err := strconv.Atoi(word)
		if err != nil || n < teamSize {
			return nil, fmt.Errorf("-phones takes numbers from %d on, not %q", teamSize, word)
		}
		sizes = append(sizes, n)
	}
	b.scenes = strings.Split(scenes, ",")
	for _, name := range b.scenes {
		if name != "enrol" && !slices.Contains(strings.Split(crowdScenes, ","), name) {
			return nil, fmt.Errorf("-scenes takes some of enrol,%s, not %q", crowdScenes, name)
		}
	}
	if b.options.PacketMS != 20 && b.options.PacketMS != 60 {
		return nil, errors.New("-ptime takes 20 or 60")
	}
	slices.Sort(sizes)
	return slices.Compact(sizes), nil
}

func (r *crowdRun) play(ctx context.Context) error {
	defer r.drill.Part()()
	if err := harness.InTurn(ctx, r.start, r.seatDispatchers, r.enrol, r.awaitBalance); err != nil {
		return err
	}
	scenes := map[string]harness.Run{"idle": r.idle, "talk": r.talkToAll, "access": r.talkInTeams,
		"page": r.realPage, "confirm": r.confirm, "restart": r.restart}
	for name := range strings.SplitSeq(crowdScenes, ",") {
		if !slices.Contains(r.scenes, name) || ctx.Err() != nil || (name == "restart" && r.nodes > 1) {
			continue
		}
		if err := scenes[name](ctx); err != nil {
			r.drill.Check(r.named(name), "no error", err.Error(), false)
		}
	}
	return ctx.Err()
}

func (r *crowdRun) start(ctx context.Context) (err error) {
	if r.nodes > 1 {
		return r.startNodes(ctx)
	}
	dir := filepath.Join(r.drill.Dir, r.named("server"))
	r.server, r.admin, err = r.drill.StartServer(ctx, peer.ServerConfig{Dir: dir, Data: filepath.Join(dir, "data")})
	if err != nil {
		return err
	}
	r.servers = []*peer.Server{r.server}
	r.drill.AtEnd(func() { // the log is only a help for debugging
		_ = os.WriteFile(filepath.Join(dir, "log"), []byte(r.server.Earlier()+r.server.Log().String()), 0o600)
	})
	if r.site, err = crowd.NewSite(ctx, r.servers, r.options); err == nil {
		r.drill.Say("the server offers HTTP/2: %t", r.site.HTTP2)
	}
	return err
}
