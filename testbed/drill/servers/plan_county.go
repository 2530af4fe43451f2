package servers

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/plan/planfile"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/testbed/rig/load"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// official is somebody whom the plan names by duty.
type official struct {
	unit  fusion.Number
	rings atomic.Int64
}

// setUp starts the county, and saves the example plan with only the name of its camera changed.
func (v *planDrill) setUp(ctx context.Context, d *harness.Drill) (err error) {
	// Only the call list makes telephones ring here. The drill "warning" covers the calls for warnings.
	if v.site, err = d.StartSite(ctx, site.Config{Nodes: 3, More: "warnings: {rules: []}\n"}); err != nil {
		return err
	}
	v.home = v.site.Others(v.site.Leader())[0]
	account, err := harness.AddUser(ctx, v.home.Server, v.home.Admin(), "officer", harness.Local(101),
		fusion.Dispatcher)
	if err != nil {
		return err
	}
	if v.client, err = harness.LogInByClient(ctx, v.home.Server, account); err != nil {
		return err
	}
	if _, err := v.home.Command(ctx, "site place 331124"); err != nil { // the county's division code
		return err
	}
	camera, err := v.startCamera(ctx, d)
	if err = errors.Join(err, v.appoint(ctx, d)); err != nil {
		return err
	}
	const exampleCameras = "渔港, 水库大坝" // fishing harbour, reservoir dam
	planText := strings.Replace(planfile.Typhoon, exampleCameras, fmt.Sprintf("%q", camera), 1)
	p, err := v.client.ImportPlan(ctx, sdk.NewID(), []byte(planText))
	if err != nil {
		return err
	}
	gaps, err := v.client.CheckPlan(ctx, p.Content)
	if err != nil {
		return err
	}
	d.Check("the plan's names are known at the county", "no gaps", fmt.Sprint(gaps), len(gaps) == 0)
	v.officer, err = d.NewConsole(ctx, v.home.Server, "officer", "dispatcher", harness.Local(101), account)
	return err
}

// startCamera starts a camera, and returns its name.
func (v *planDrill) startCamera(ctx context.Context, d *harness.Drill) (string, error) {
	account, err := harness.AddUser(ctx, v.home.Server, v.home.Admin(), "harbour", harness.Local(102), fusion.UnitRole)
	if err != nil {
		return "", err
	}
	client, err := harness.LogInByClient(ctx, v.home.Server, account)
	if err != nil {
		return "", err
	}
	camera, err := load.FilmPlain(ctx, client, 128, harness.Local(1))
	if err != nil {
		return "", err
	}
	d.CloseAtEnd(camera)
	source, err := harness.AwaitItem(ctx, v.home.Admin(), "/video/sources", func(s wire.VideoSource) bool {
		return s.ID == camera.Source
	})
	return source.Name, err
}

// appoint fills the duties that the example names. The heads of the bureaus have no telephone.
func (v *planDrill) appoint(ctx context.Context, d *harness.Drill) error {
	admin := v.home.Admin()
	for i, duty := range []string{"指挥长", "副指挥长", "乡镇长", "乡镇长", "乡镇长", "气象局局长", "水利局局长", "自然资源局局长"} {
		o, name := &official{unit: harness.Local(uint16(201 + i))}, fmt.Sprintf("%s%d", duty, i+1)
		var err error
		switch {
		case i < 2: // the commander and the deputy commander
			v.leaders = append(v.leaders, o)
			err = o.connect(ctx, d, v.home, name)
		case i < 5: // the heads of three townships
			v.towns = append(v.towns, o)
			err = o.connect(ctx, d, v.home, name)
		default: // the heads of the bureaus of weather, water and natural resources
			err = federation.PutUnit(ctx, admin, state.Unit{Number: o.unit, Name: name, Kind: state.PersonUnit})
		}
		if err = errors.Join(err, harness.PutContact(ctx, admin, state.Contact{Unit: o.unit, Duty: duty})); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// connect gives an official a telephone. It answers every call, and presses 1 to confirm.
func (o *official) connect(ctx context.Context, d *harness.Drill, n *site.Node, name string) error {
	a, err := harness.AddPhone(ctx, n.Admin(), name, o.unit)
	if err != nil {
		return err
	}
	phone, err := telephones.Connect(ctx, n.SIP, "",
		telephones.Config{Local: harness.LocalTo(n.SIP, 4000+int(o.unit.Local())), User: a.User, Password: a.Password})
	if err != nil {
		return err
	}
	d.AtEnd(phone.Close)
	go func() {
		for {
			select {
			case <-phone.Rang:
				o.rings.Add(1)
				harness.Sleep(d.Life, 2*time.Second)
				_ = phone.Key(d.Life, '1') // a key that gets lost shows as a missing confirmation
			case <-d.Life.Done():
				return
			}
		}
	}()
	return nil
}
