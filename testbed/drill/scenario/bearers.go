package scenario

import (
	"time"

	"github.com/guantong-net/guantong/testbed/fault/link"
	"github.com/guantong-net/guantong/transports/internet"
	"github.com/guantong-net/guantong/transports/vsat"
)

// Bearer describes a kind of link.
type Bearer struct {
	Title    string
	By       string // the server's bearer for it; empty: drills can't play it yet
	Up, Down link.Shape
}

// Bearers returns the kinds of links that a scenario can name.
func Bearers() map[string]Bearer {
	const mbit = 1_000_000
	// Delay and jitter are given in ms.
	shape := func(rate int64, delay, jitter time.Duration, loss float64) link.Shape {
		s := link.Shape{Rate: rate, Delay: delay * time.Millisecond, Jitter: jitter * time.Millisecond}
		if loss > 0 {
			// Enter and Leave are the chances, for each packet, that a run of losses begins and ends.
			s.Leave = 0.8 // two losses in a row are rare
			s.Enter = loss * s.Leave
		}
		return s
	}
	return map[string]Bearer{
		"internet":  {Title: "互联网", By: internet.Name}, // as fast as the machine
		"wired":     {"指挥信息网", internet.Name, shape(100*mbit, 3, 1, 0), shape(100*mbit, 3, 1, 0)},
		"public":    {"公网 4G/5G", internet.Name, shape(50*mbit, 25, 10, 0.005), shape(20*mbit, 25, 10, 0.005)},
		"vsat":      {"便携卫星站", vsat.Name, shape(8*mbit, 280, 20, 0.002), shape(2*mbit, 280, 20, 0.002)},
		"hts":       {"高通量卫星", vsat.Name, shape(20*mbit, 280, 15, 0.002), shape(5*mbit, 280, 15, 0.002)},
		"uav":       {"无人机基站", internet.Name, shape(20*mbit, 60, 20, 0.01), shape(20*mbit, 60, 20, 0.01)},
		"mesh":      {"自组网", internet.Name, shape(10*mbit, 25, 10, 0.01), shape(10*mbit, 25, 10, 0.01)},
		"trunk370":  {Title: "370 兆集群"},
		"shortwave": {Title: "短波"},
		"beidou":    {Title: "北斗短报文"},
		"satphone":  {Title: "天通"},
	}
}
