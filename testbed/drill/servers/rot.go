package servers

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/ipcamera"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

const (
	rotPeople = 400
	rotFiles  = 4
	healLimit = 40 * time.Second
)

// RunRot damages one stored file after the other, at a lone server and at a site of three. An answer or a backup may
// fail, but mustn't be wrong, and the damage must go without anybody's help.
func RunRot(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	r := &rotDrill{Drill: d, keyFile: "rot.key"}
	fs.IntVar(&r.damages, "damages", 200, "at each site")
	fs.IntVar(&r.onlyNodes, "nodes", 0, "only the site of 1 or of 3 nodes")
	fs.BoolVar(&r.sealed, "sealed", false, "the data is encrypted")
	return r.play
}

// rotDrill is the drill of damaged files, with its results.
type rotDrill struct {
	*harness.Drill
	damages, onlyNodes int
	sealed             bool
	keyFile            string

	site   *site.Site
	ledger *delivery.Ledger
	people map[fusion.Number]string
	camera ipcamera.Camera

	silent, badBackups []string
	refusals           int
}

func (d *rotDrill) play(ctx context.Context) error {
	d.keyFile = filepath.Join(d.Dir, d.keyFile)
	if err := os.WriteFile(d.keyFile, []byte(rand.Text()[:24]), 0o600); err != nil {
		return err
	}
	for _, nodes := range []int{1, 3} {
		if d.onlyNodes != 0 && d.onlyNodes != nodes {
			continue
		}
		if err := d.playSite(ctx, nodes); err != nil {
			return err
		}
	}
	for _, finding := range slices.Concat(d.silent, d.badBackups) {
		d.Say("%s", finding)
	}
	d.Figure("refused_answers", float64(d.refusals))
	d.AtMost("silent", float64(len(d.silent)), 0)
	d.AtMost("bad_backups", float64(len(d.badBackups)), 0)
	return nil
}

func (d *rotDrill) playSite(ctx context.Context, nodes int) error {
	defer d.Part()()
	if err := d.found(ctx, nodes); err != nil {
		return err
	}
	var seconds []float64 // of each damage that has healed
	for i := range d.damages {
		took, err := d.round(ctx, storedKinds[i%len(storedKinds)], d.site.Nodes[d.Rand.IntN(nodes)])
		if err != nil { // later rounds would add to this damage, so they count as not healed
			d.Say("damage %d has not healed: %v", i+1, err)
			break
		}
		seconds = append(seconds, took.Seconds())
	}
	suffix := ""
	if nodes == 1 {
		suffix = "_alone"
	}
	d.AtLeast("healed_share"+suffix, float64(len(seconds))/float64(d.damages), 1)
	d.Figure("healed_s_max"+suffix, hearing.Percentile(seconds, 100))
	return d.playLocalFiles(ctx)
}

// found starts a site with people, messages and files, a snapshot and a backup.
func (d *rotDrill) found(ctx context.Context, nodes int) (err error) {
	c := site.Config{Dir: fmt.Sprint("site-of-", nodes), Nodes: nodes, RequestRate: 100_000}
	if d.sealed {
		c.More = fmt.Sprintf("seal: {key_file: %q}\n", d.keyFile)
	}
	if c.First, err = d.configureCamera(); err != nil {
		return err
	}
	if d.site, err = d.StartSite(ctx, c); err != nil {
		return err
	}
	first := d.site.Nodes[0]
	d.ledger, d.people = delivery.New(), make(map[fusion.Number]string)
	for i := range uint16(rotPeople) {
		u := state.Unit{Number: harness.Local(2000 + i), Name: fmt.Sprint("村民 ", i), Kind: state.PersonUnit}
		d.people[u.Number] = u.Name
		if err := first.Admin().Call(ctx, http.MethodPut, "/units/"+u.Number.String(), u, nil); err != nil {
			return err
		}
	}
	for range rotFiles {
		m := wire.MessageRequest{To: []fusion.Number{harness.Local(1)}, Precedence: fusion.Routine}
		if _, err := d.ledger.SendFile(ctx, m, "survey.bin", delivery.Noise(d.Rand, 100<<10), first.Admin); err != nil {
			return err
		}
	}
	for _, n := range d.site.Nodes {
		if _, err := n.Command(ctx, "state purge"); err != nil {
			return err
		}
		if err := errors.Join(d.readAll(ctx, n, "no damage"), d.backUp(ctx, n, "no damage")); err != nil {
			return err
		}
	}
	return nil
}

// round does one damage, and returns how long the node took to be whole again.
func (d *rotDrill) round(ctx context.Context, kind storedKind, n *site.Node) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*healLimit)
	defer cancel()
	for range 3 {
		m := wire.MessageRequest{To: []fusion.Number{harness.Local(1)}, Precedence: fusion.Routine,
			Text: delivery.Filler(fmt.Sprint(d.ledger.Count(delivery.Message)), 200)}
		if _, err := d.ledger.Send(ctx, m, n.Admin); err != nil {
			return 0, err
		}
	}
	what, err := d.damage(kind, n)
	if err != nil {
		return 0, err
	}
	begun := time.Now()
	if err := n.Up(ctx); err != nil {
		return 0, fmt.Errorf("%s: %w", what, err)
	}
	// Either may be the first to meet the damage.
	uses := []func(context.Context, *site.Node, string) error{d.readAll, d.backUp}
	d.Rand.Shuffle(len(uses), func(i, j int) { uses[i], uses[j] = uses[j], uses[i] })
	for _, use := range uses {
		if use(ctx, n, what) != nil {
			d.refusals++
		}
	}
	var remains error
	_, _, err = harness.PollFor(ctx, healLimit, 100*time.Millisecond, func() (bool, error) {
		remains = d.checkWhole(ctx, n, what)
		return remains == nil, nil
	})
	if err := errors.Join(err, remains); err != nil {
		return 0, fmt.Errorf("%s: %w", what, err)
	}
	d.Say("%s: whole after %.1f s", what, time.Since(begun).Seconds())
	return time.Since(begun), nil
}

// readAll reads all people, messages and files. It notes wrong answers, and returns refusals.
func (d *rotDrill) readAll(ctx context.Context, n *site.Node, damage string) (refusal error) {
	wrong := func(what any) { d.silent = append(d.silent, fmt.Sprintf("%s: a wrong answer: %v", damage, what)) }
	units, refusal := peer.List[state.Unit](ctx, n.Admin(), "/units?limit=500")
	if err := d.checkPeople(units); refusal == nil && err != nil {
		wrong(err)
	}
	audit, err := d.ledger.Audit(ctx, n.Admin(), delivery.Scope{To: harness.Local(1)})
	for _, f := range audit.Lost {
		if f.Kind == delivery.Message || strings.Contains(f.Why, "another hash") {
			wrong(f)
		} else {
			refusal = errors.New(f.Why)
		}
	}
	return errors.Join(refusal, err)
}

func (d *rotDrill) checkPeople(units []state.Unit) error {
	right := 0
	for _, u := range units {
		if name, ours := d.people[u.Number]; ours && name == u.Name {
			right++
		}
	}
	if right != len(d.people) {
		return fmt.Errorf("%d of %d people", right, len(d.people))
	}
	return nil
}

// checkWhole hurries the daily check, and asks whether the node answers everything and has the others' state.
func (d *rotDrill) checkWhole(ctx context.Context, n *site.Node, damage string) error {
	if err := n.Up(ctx); err != nil { // as a service manager would
		return err
	}
	if _, err := n.Command(ctx, "state verify"); err != nil {
		return err
	}
	// The check itself writes to the log, so the hashes are asked for again until all nodes have applied that.
	var differ error
	_, _, err := harness.PollFor(ctx, settleLimit, 100*time.Millisecond, func() (bool, error) {
		differ = d.compareStates(ctx)
		return differ == nil, nil
	})
	if err := cmp.Or(differ, err); err != nil {
		return err
	}
	return d.readAll(ctx, n, damage)
}

const settleLimit = 3 * time.Second

func (d *rotDrill) compareStates(ctx context.Context) error {
	hashes := make(map[string]bool)
	for _, node := range d.site.Nodes {
		hash, err := node.Command(ctx, "state hash")
		if err != nil {
			return err
		}
		hashes[hash] = true
	}
	if len(hashes) > 1 {
		return fmt.Errorf("the states differ: %v", hashes)
	}
	return nil
}
