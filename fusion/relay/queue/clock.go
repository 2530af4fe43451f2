package queue

import "github.com/guantong-net/guantong/fusion"

// ClockNote carries data by which two sites compare their clocks, on a link that isn't thin. As an input it is sent to
// Site; as an output it came from there. It poses as an answer about an unrequested file, which older releases ignore.
type ClockNote struct {
	Link LinkID // 0: it came in a bundle
	Site fusion.Site
	Data []byte
}

func (ClockNote) output() {}

const (
	clockTransfer = 1 << 63                            // no request has this number
	clockMark     = "guantong: a note about the clock" // no content has this hash
)

func (in ClockNote) apply(m *Machine) {
	switch l := m.link(in.Link); {
	case l == nil || !l.ready || l.profile.isThin():
	case l.profile.Bundles && m.cfg.WriteFileMessage != nil:
		m.sendFileMessage(l, in.Site, FileMessage{Kind: FileUnavailable, Hash: Hash([]byte(clockMark)), Size: 1,
			Level: fusion.Immediate, Data: in.Data})
	case !l.profile.Bundles && len(in.Data)+frameOverhead <= l.profile.Frame:
		l.queueControl(&frame{kind: chunkFrame, transfer: clockTransfer, data: in.Data})
	}
}
