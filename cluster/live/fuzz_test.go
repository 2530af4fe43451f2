package live

import "testing"

func FuzzFrames(f *testing.F) {
	f.Add(encodeFrame(kindBeat, beat{Mine: 1, Hears: []string{"node-2"}}))
	f.Add(encodeFrame(kindMessage, message{Seq: 1, Topic: "talk", Body: []byte("x")}))
	f.Add(wrapRelayed("node-1", "node-2", []byte{kindVoice, 1}))
	l := New(Config{Self: "node-1", Nodes: func() map[string]string { return nil }, Standing: func() (uint64, bool) { return 0, false }})
	l.mu.Lock()
	l.peer("node-2")
	l.mu.Unlock()
	r := &pathQueues{path: stubPath{}}
	f.Fuzz(func(_ *testing.T, frame []byte) {
		for _, ordered := range []bool{false, true} {
			if len(frame) > 0 {
				l.receive(r, frame, ordered)
			}
		}
	})
}

// stubPath is a path that only knows the name of its other end.
type stubPath struct{ Path }

func (stubPath) Node() string { return "node-2" }
