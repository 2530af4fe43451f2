package queue

// A bundle and its frame add some 75 octets, which is nearly as much as an acknowledgement has. So a site's own short
// letter for the neighbour itself goes as it is, in one letterFrame.

// letterFramesTransfer, in a stopFrame after the Hello, says that the sender reads letterFrames. No transfer has this
// number, so earlier releases ignore it.
const letterFramesTransfer = clockTransfer + 1

// offerShortForms tells the neighbour that we read letterFrames and deflated bundles.
func (m *Machine) offerShortForms(l *link) {
	if m.cfg.LoadLetter != nil {
		l.queueControl(&frame{kind: stopFrame, transfer: letterFramesTransfer})
		l.queueControl(&frame{kind: stopFrame, transfer: deflateTransfer})
	}
}

// load returns what a transfer carries: a bare letter if the link takes it, or else a bundle, maybe deflated.
func (m *Machine) load(l *link, e *queuedLetter) (data []byte, bare bool, err error) {
	room := l.profile.Frame - frameOverhead
	if l.readsLetterFrames && m.cfg.LoadLetter != nil && e.Author == m.cfg.Self && e.Dest == l.neighbour && e.Size <= room {
		if data, err = m.cfg.LoadLetter(e.Key); len(data) <= room {
			return data, true, err
		}
	}
	if data, err = m.cfg.Load(e.Key); l.readsDeflated {
		data = deflate(data)
	}
	return data, false, err
}

// handleLetterFrame takes a letter as a transfer of one piece.
func (m *Machine) handleLetterFrame(l *link, f frame) {
	f.first, f.total, f.digest = true, uint64(len(f.data)), digestOf(f.data)
	m.handleData(l, f)
}
