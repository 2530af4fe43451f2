package health

import (
	"crypto/x509"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/doctor"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cluster/overview"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/video"
)

// Checks finds the problems that no part of the server names itself.
type Checks struct {
	Node
	Certificate pki.Shown // for browsers and telephones
	Gateways    *overview.Gateways
	Video       *video.Switch
	Warnings    *notify.Sender
	HasFFmpeg   bool
}

// CertificateEnds returns when the site's CA and this node's certificate for browsers and telephones end.
func (c *Checks) CertificateEnds() map[string]time.Time {
	ends := map[string]time.Time{"ca": c.Data.Authority.Root().NotAfter}
	if leaf, err := x509.ParseCertificate(c.Certificate().Certificate[0]); err == nil {
		ends["server"] = leaf.NotAfter
	}
	return ends
}

// Certificates names those that end soon.
func (c *Checks) Certificates() (list []problem.Problem) {
	for name, end := range c.CertificateEnds() {
		list = append(list, doctor.Certificate(c.Config.Node, name, end, time.Now())...)
	}
	return list
}

// Programs names ffmpeg only where there are cameras. The other programs show in the status or as gateways.
func (c *Checks) Programs() []problem.Problem {
	isOwnCamera := func(g wire.GatewayState) bool { return g.Node == c.Config.Node && doctor.IsCamera(g.Kind) }
	if c.HasFFmpeg || !slices.ContainsFunc(c.Gateways.All(), isOwnCamera) {
		return nil
	}
	loss := problem.Say("多数摄像头没有声音，截图和片段不能为慢速链路缩小。",
		"Most cameras have no sound, and clips aren't made smaller for slow links.")
	return []problem.Problem{doctor.MissingProgram(c.Config.Node, "ffmpeg", loss)}
}

// Cameras names those whose pictures can't be shown.
func (c *Checks) Cameras() []problem.Problem { return doctor.Cameras(c.Config.Node, c.Video.Faults()) }

// Rosters names the duty rosters that have nobody for a post now.
func (c *Checks) Rosters() []problem.Problem {
	duty, _ := state.Look(c.Record, c.Warnings.OnDuty)
	return duty.Problems()
}

var warningWaits = problem.Kind{
	Name: "warning_waits", Urgent: true,
	What: problem.Say("收到的预警“{1}”尚未发出，等待值班员处理", "The received warning “{1}” waits for a dispatcher"),
	Why:  problem.Say("本站和下级站点还没有人收到它。", "Nobody here or at the sites below has got it."),
	Do: problem.Say("在调度台顶部按“处理”，核对后决定是否转发。",
		"Press Decide at the top of the console. Check it, and pass it on or dismiss it."),
}

// Arrivals names the warnings that are held.
func (c *Checks) Arrivals() (list []problem.Problem) {
	held, _ := state.Look(c.Record, func(v *state.View) ([]state.WarningArrival, error) {
		return state.Collect(v.AllArrivals(state.ArrivalHeld))
	})
	for _, a := range held {
		title := state.MarkedText(a.Exercise, a.Title)
		list = append(list, warningWaits.Of(a.ID.String(), title).From(time.UnixMilli(int64(a.At))))
	}
	return list
}
