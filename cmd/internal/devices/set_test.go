package devices_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/cluster/overview"
	"github.com/guantong-net/guantong/cmd/internal/devices"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/kind"
)

// radio is a gateway that counts how many of its name run.
type radio struct {
	name    string
	running *sync.Map
}

func (r radio) Name() string { return r.name }
func (r radio) State() transports.GatewayState {
	return transports.GatewayState{Kind: "radio", Up: true}
}
func (r radio) Run(ctx context.Context) error { <-ctx.Done(); return nil }

func (r radio) job(ctx context.Context) {
	r.running.Store(r.name, true)
	defer r.running.Delete(r.name)
	<-ctx.Done()
}

type rig struct {
	set      devices.Set
	gateways *overview.Gateways
	running  sync.Map
}

func (r *rig) spec(name string, settings any) devices.Spec {
	gw := radio{name, &r.running}
	return devices.Spec{Kind: kind.Kind{Key: "radios", Noun: "radio"}, Device: kind.Device{Name: name, Settings: settings,
		Open: func(kind.Host) (kind.Parts, error) {
			return kind.Parts{Gateways: []transports.Gateway{gw}, Jobs: []func(context.Context){gw.job}}, nil
		}}}
}

func (r *rig) open(t *testing.T, specs ...devices.Spec) {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	r.gateways = overview.NewGateways("node-1", gossip.Alone, nil, log)
	if err := r.set.Open(nil, specs, kind.Host{Log: log}, r.gateways); err != nil {
		t.Fatal(err)
	}
}

func (r *rig) reload(t *testing.T, specs ...devices.Spec) string {
	t.Helper()
	plan, err := r.set.Plan(specs)
	if err != nil {
		t.Fatal(err)
	}
	stopped, started := r.set.Apply(plan)
	return fmt.Sprint(stopped, started)
}

func (r *rig) jobs() (names []string) {
	synctest.Wait()
	for name := range r.running.Range {
		names = append(names, name.(string))
	}
	slices.Sort(names)
	return names
}

func TestAReloadReplacesOnlyWhatHasChanged(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var r rig
		fixed := r.spec("fixed", 1)
		fixed.Kind.Restart = true
		r.open(t, r.spec("same", 1), r.spec("changed", 1), r.spec("gone", 1), fixed)
		go func() { _ = r.set.Run(t.Context()) }()
		fixed.Settings = 2
		got := r.reload(t, r.spec("same", 1), r.spec("changed", 2), r.spec("new", 1), fixed)
		if want := "[changed gone] [changed new]"; got != want {
			t.Errorf("stopped and started %s, want %s", got, want)
		}
		if got, want := r.jobs(), []string{"changed", "fixed", "new", "same"}; !slices.Equal(got, want) {
			t.Errorf("the jobs of %v run, want %v", got, want)
		}
	})
}

func TestADeviceThatFailsAfterItsTrialIsShownAndTriedAgain(t *testing.T) {
	var r rig
	r.open(t)
	good := r.spec("a", 1)
	bad := good
	bad.Trial, bad.Open = good.Open, func(kind.Host) (kind.Parts, error) { return kind.Parts{}, errors.New("no key") }
	r.reload(t, bad)
	if st := r.gateways.Find("a").State(); st.Up || st.Why != "no key" {
		t.Errorf("the failed device is shown as %+v", st)
	}
	if got := r.reload(t, good); got != "[a] [a]" || !r.gateways.Find("a").State().Up {
		t.Errorf("the same settings again: stopped and started %s", got)
	}
}

func TestOnlyTheFirstModemOnAVoiceNetNeedsARestart(t *testing.T) {
	var alone, both rig
	voice, modem := alone.spec("voice", 1), alone.spec("modem", 1)
	voice.Kind.Restart, voice.Net, modem.Net, modem.Turn = true, "hf", "hf", time.Minute
	alone.open(t, voice)
	both.open(t, voice, modem)
	if _, err := alone.set.Plan(devices.Specs{voice, modem}); err == nil {
		t.Error("a first modem was accepted")
	}
	both.reload(t, voice, modem)
	both.reload(t, voice)
}

func TestARadioIsOpenedAnewWhenAModemJoinsItsNet(t *testing.T) {
	var r rig
	voice, modem := r.spec("voice", 1), r.spec("modem", 1)
	voice.Net, modem.Net, modem.Turn = "hf", "hf", time.Minute
	r.open(t, voice)
	if got := r.reload(t, voice, modem); got != "[voice] [voice modem]" {
		t.Errorf("stopped and started %s", got)
	}
}

func TestAKindCannotTakeAKeyThatIsInUse(t *testing.T) {
	type config struct{ Out struct{ Voice string } }
	of := func(key string) kind.Kind {
		return kind.Kind{Key: key, Settings: kind.List(func(int, kind.Node) (d kind.Device, _ error) { return d, nil })}
	}
	for _, kinds := range []devices.Kinds{{of("out")}, {of("out.voice")}, {of("a"), of("a")}, {{Key: "a"}}} {
		if _, err := kinds.Sections(new(config)); err == nil {
			t.Errorf("%q was accepted", kinds[0].Key)
		}
	}
	if sections, err := (devices.Kinds{of("a"), of("out.pagers")}).Sections(new(config)); len(sections) != 2 {
		t.Errorf("free keys were refused: %v", err)
	}
}
