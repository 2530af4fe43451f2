package queue

import (
	"bytes"
	"encoding/binary"

	"github.com/guantong-net/guantong/fusion"
)

// Probe asks a site for an answer over one link that isn't thin. It uses only frames that older releases know.
type Probe struct {
	Link  LinkID
	Site  fusion.Site
	Nonce uint64
}

// ProbeAnswered says that a site has answered a probe.
type ProbeAnswered struct {
	Site  fusion.Site
	Nonce uint64
}

func (ProbeAnswered) output() {}

// probeMark and a nonce make the hash of a content that no site has.
const probeMark = "guantong: probe of links"

func (in Probe) apply(m *Machine) {
	switch l := m.link(in.Link); {
	case l == nil || !l.ready || l.profile.isThin():
	case !l.profile.Bundles: // the digest is wrong on purpose: the neighbour answers "refused" and keeps nothing
		l.lastNumber++
		l.probeNumber, l.probeNonce = l.lastNumber, in.Nonce
		l.queueControl(&frame{kind: dataFrame, transfer: l.probeNumber, first: true, total: 1, data: []byte{0}})
	case m.cfg.WriteFileMessage != nil: // a foreign node's "taken" would say nothing about the site behind it
		hash := Hash(binary.BigEndian.AppendUint64([]byte(probeMark), in.Nonce))
		// At the limit of hops the site answers at once, and doesn't look for the content.
		m.sendFileMessage(l, in.Site, FileMessage{Kind: FileRequest, Hash: hash, Size: 1, Length: 1,
			Level: l.profile.Lowest, Whose: in.Site, Hops: maxHops})
	}
}

func (m *Machine) noteProbeAnswer(l *link, transfer uint64) {
	if l.probeNumber != 0 && transfer == l.probeNumber {
		l.probeNumber = 0
		m.emit(ProbeAnswered{l.neighbour, l.probeNonce})
	}
}

func (m *Machine) noteBundleProbeAnswer(in FileMessageIn) {
	nonce, isProbe := bytes.CutPrefix(in.Message.Hash[:], []byte(probeMark))
	if isProbe && in.Message.Kind == FileUnavailable {
		m.emit(ProbeAnswered{in.From, binary.BigEndian.Uint64(nonce)})
	}
}
