package rival

import (
	"bytes"
	"context"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/check/needs"
)

func TestSyncs(t *testing.T) {
	for v, want := range map[string]bool{"nats-server: v2.9.10": false, "nats-server: v2.10.0": true, "nats-server: v3.0.1": true, "": false, "vx": false} {
		if supportsSyncAlways(v) != want {
			t.Errorf("wrong result for version %q", v)
		}
	}
}

func FuzzProtoField(f *testing.F) {
	f.Add(protoBytes(protoBytes(nil, 1, []byte("key")), 2, []byte("value")), uint64(2))
	f.Add([]byte{0x0a, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x01}, uint64(1))
	f.Fuzz(func(t *testing.T, b []byte, field uint64) {
		got, _ := protoField(b, field)
		if got != nil && !bytes.Contains(b, got) {
			t.Error("protoField returned octets that aren't in the input")
		}
	})
}

func TestRivalsAcknowledge(t *testing.T) {
	for name, start := range map[string]func(ctx context.Context, p Places) (Record, error){
		"etcd":        func(ctx context.Context, p Places) (Record, error) { return StartEtcd(ctx, ctx, "etcd", p) },
		"nats-server": func(ctx context.Context, p Places) (Record, error) { return StartNATS(ctx, ctx, "nats-server", p) },
	} {
		t.Run(name, func(t *testing.T) {
			needs.Programs(t, name)
			ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
			defer cancel()
			r, err := start(ctx, Places{Dir: t.TempDir(), Data: []string{t.TempDir(), t.TempDir(), t.TempDir()}})
			if err != nil {
				t.Fatal(err)
			}
			defer r.Close()
			for node := range 3 {
				if err := r.Write(ctx, node, bytes.Repeat([]byte("x"), 256)); err != nil {
					t.Error(err)
				}
			}
		})
	}
}
