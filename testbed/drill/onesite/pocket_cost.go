package onesite

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// These are the times for smartphones to become calm after somebody has talked, and to be measured then.
const (
	calmTime = 30 * time.Second
	idleTime = 60 * time.Second
)

// idle measures the network traffic of an idle smartphone, before the other parties join.
func (p *pocketDrill) idle(ctx context.Context, d *harness.Drill) error {
	if err := harness.Pause(ctx, calmTime); err != nil {
		return err
	}
	cost, err := p.traffic(ctx, p.site.Nodes, func() error { return harness.Pause(ctx, idleTime) })
	if err == nil {
		d.AtMost("idle_mb_per_hour", (cost.down+cost.up)*time.Hour.Seconds()/1e6, 1)
	}
	return err
}

// longTalk is how many beeps the smartphones hear while their traffic is measured: some 20 s.
const longTalk = 84

// listen measures the traffic of listening at the lowest bit rate, and checks that the talker is heard.
func (p *pocketDrill) listen(ctx context.Context, d *harness.Drill) error {
	if err := errors.Join(p.chooseDataSaving(ctx, "least"), harness.Pause(ctx, calmTime)); err != nil {
		return err
	}
	console := p.others[1]
	began, since := time.Now(), peer.Monotonic()
	// The first node isn't measured, since the console and the telephone use it.
	cost, err := p.traffic(ctx, p.site.Nodes[1:], func() error { return console.Say(ctx, longTalk, false) })
	if err != nil {
		return err
	}
	d.AtMost("listen_kbit_s", cost.down*8/1000, 10)
	d.Figure("listen_up_kbit_s", cost.up*8/1000)
	return errors.Join(p.countUnheard(ctx, d, "the console at the lowest step", console.Pitch, began, since),
		p.chooseDataSaving(ctx, "auto"))
}

// chooseDataSaving chooses on every smartphone how much data speech may use.
func (p *pocketDrill) chooseDataSaving(ctx context.Context, step string) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	for _, m := range p.phones {
		if err := errors.Join(m.page.Click(ctx, "tab-more"), m.choose(ctx, "thrift-"+step), m.page.Click(ctx, "tab-talk")); err != nil {
			return fmt.Errorf("%s: %w", m.name, err)
		}
	}
	return nil
}

// choose taps one of several choices, which may lie below the screen's edge, and waits until it is chosen.
func (m *smartphone) choose(ctx context.Context, id string) error {
	choice := fmt.Sprintf(`document.querySelector('[data-testid="%s"]')`, id)
	if err := m.page.Until(ctx, choice); err != nil {
		return err
	}
	_, err := peer.Eval[bool](ctx, m.page, choice+`.scrollIntoView({ block: 'center' }), true`)
	return errors.Join(err, m.page.Click(ctx, id), m.page.Until(ctx, choice+`.getAttribute('aria-checked') === 'true'`))
}

// rates are octets a second for one smartphone, with all headers.
type rates struct{ down, up float64 }

// traffic measures what goes between the smartphones and nodes while something happens.
func (p *pocketDrill) traffic(ctx context.Context, nodes []*site.Node, action func() error) (rates, error) {
	var down, up atomic.Int64
	counting, stop := context.WithCancel(ctx)
	defer stop()
	var own []netip.Addr // browsers send speech from any of them
	for _, n := range p.site.Nodes {
		own = append(own, harness.LocalTo(n.HTTP, 0))
	}
	for _, n := range nodes {
		host, err := netip.ParseAddrPort(n.HTTP)
		if err == nil {
			err = countIP(counting, host.Addr(), own, &down, &up)
		}
		if err != nil {
			return rates{}, err
		}
	}
	began := time.Now()
	err := action()
	phoneSeconds := float64(len(p.phones)) * time.Since(began).Seconds()
	return rates{float64(down.Load()) / phoneSeconds, float64(up.Load()) / phoneSeconds}, err
}

// everyProtocol is ETH_P_ALL in network byte order.
const everyProtocol = unix.ETH_P_ALL << 8

// countIP counts the octets of all IPv4 packets between this process's clients and a node, with their headers. What
// the nodes say to each other isn't counted.
func countIP(ctx context.Context, node netip.Addr, own []netip.Addr, down, up *atomic.Int64) error {
	fd, err := unix.Socket(unix.AF_PACKET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, everyProtocol)
	if err != nil {
		return fmt.Errorf("counting packets: %w", err)
	}
	second := unix.Timeval{Sec: 1}
	if err := unix.SetsockoptTimeval(fd, unix.SOL_SOCKET, unix.SO_RCVTIMEO, &second); err != nil {
		_ = unix.Close(fd)
		return fmt.Errorf("counting packets: %w", err)
	}
	go func() {
		defer func() { _ = unix.Close(fd) }()
		head := make([]byte, 64)
		for ctx.Err() == nil {
			n, _, err := unix.Recvfrom(fd, head, 0)
			if err != nil || n < 20 || head[0]>>4 != 4 { // no IPv4 header
				continue
			}
			// The header has the source, the destination and the total length at these offsets (RFC 791 §3.1).
			from, to := netip.AddrFrom4([4]byte(head[12:16])), netip.AddrFrom4([4]byte(head[16:20]))
			switch size := int64(binary.BigEndian.Uint16(head[2:4])); {
			case from == node && slices.Contains(own, to):
				down.Add(size)
			case to == node && slices.Contains(own, from):
				up.Add(size)
			}
		}
	}()
	return nil
}
