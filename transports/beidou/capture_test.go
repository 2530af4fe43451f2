package beidou_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/fake/replay"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports/beidou"
)

// replayed plays a file to a terminal. It returns what the desk gets, and the terminal's own capture of it.
func replayed(t *testing.T, file replay.Recording) (desk []string, captured replay.Recording) {
	host, device := net.Pipe()
	go file.Serve(device)
	terminal := beidou.New(beidou.Config{
		Cards: beidou.NewCards("", boot(time.Now()), time.Now), IsHandset: func(n beidou.Number) bool { return n == 4207733 },
		Profiles: map[beidou.Number]beidou.Profile{4207733: beidou.Plain}, // it must not affect reading
		Open:     func(context.Context) (io.ReadWriteCloser, error) { return host, nil },
		Words:    func(_ beidou.Number, text string) { desk = append(desk, text) },
		Located:  func(r beidou.Report, _ time.Time) { desk = append(desk, fmt.Sprint(r.Lat, r.Lon)) },
		Help:     func(_ beidou.Number, text string, _, _ *float64) { desk = append(desk, "SOS "+text) },
	})
	stopCapture := replay.Record(t, terminal)
	stop := leaks.New(t).Run(terminal.Run)
	time.Sleep(3 * time.Minute)
	stop()
	return desk, stopCapture()
}

func TestACapturedTerminalReachesTheDeskAgain(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		want := []string{"测试", "23.155184 113.49999", "任务已完成", "24.510889 116.5528", "SOS 请求支援（交通事故，皮外伤，10 人）"}
		file := replay.Load(t, "testdata/tdwt.jsonl")
		for _, name := range []string{"the file", "the capture of its replay"} {
			var got []string
			if got, file = replayed(t, file); !slices.Equal(got, want) {
				t.Errorf("%s gives %q, want %q", name, got, want)
			}
		}
	})
}
