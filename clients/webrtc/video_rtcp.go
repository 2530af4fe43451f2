package webrtc

import (
	"slices"
	"time"

	"github.com/pion/rtcp"

	"github.com/guantong-net/guantong/fusion/video"
)

// A pane is one slot on which the client watches. Its view is the stream that the video switch sends there;
// the pane adds an offset to the view's sequence numbers.

const maxNACKed = 256 // packets that one report may ask for

// handleSRTCP handles the client's reports: lost packets, missing key frames, arrival times.
func (v *VideoSession) handleSRTCP(r *reader, data []byte) {
	v.session.inMu.Lock()
	defer v.session.inMu.Unlock()
	packets, _ := v.session.decryptRTCP(r, data)
	now := v.session.server.cfg.Now()
	for _, p := range packets {
		v.handleReport(p, now)
	}
}

func (v *VideoSession) handleReport(p rtcp.Packet, now time.Time) {
	switch p := p.(type) {
	case *rtcp.TransportLayerNack:
		v.handleNACK(p)
	case *rtcp.PictureLossIndication:
		v.handleKeyFrameRequest(p.MediaSSRC)
	case *rtcp.FullIntraRequest:
		for _, e := range p.FIR {
			v.handleKeyFrameRequest(e.SSRC)
		}
	case *rtcp.TransportLayerCC:
		v.session.outMu.Lock()
		changed := v.bandwidth.onFeedback(p, now)
		v.session.outMu.Unlock()
		if changed {
			v.shareBandwidth()
		}
	case *rtcp.ReceiverReport:
		v.noteReception(p.Reports, now)
	case *rtcp.SenderReport:
		v.noteSenderReport(p, now)
		v.noteReception(p.Reports, now)
	}
}

// viewBySSRC finds the view on a slot by its SSRC, and how the slot's numbers relate to the view's.
func (v *VideoSession) viewBySSRC(ssrc uint32) (view *video.View, seqOffset, firstSeq, highestSeq uint16) {
	v.session.outMu.Lock()
	defer v.session.outMu.Unlock()
	for i := range v.panes {
		if p := &v.panes[i]; p.ssrc == ssrc && p.screen != nil && p.offsetsSet {
			return p.screen.view.Load(), p.seqOffset, p.firstSeq, p.highestSeq
		}
	}
	return nil, 0, 0, 0
}

// handleNACK asks the view to send lost packets again.
func (v *VideoSession) handleNACK(p *rtcp.TransportLayerNack) {
	view, seqOffset, firstSeq, highestSeq := v.viewBySSRC(p.MediaSSRC)
	if view == nil {
		return
	}
	var list [maxNACKed]uint16
	n := 0
	for _, pair := range p.Nacks {
		pair.Range(func(seq uint16) bool {
			inRange := seq-firstSeq <= highestSeq-firstSeq // also across a wrap-around
			if inRange && n < maxNACKed {
				list[n] = seq - seqOffset
				n++
			}
			return n < maxNACKed
		})
	}
	if n > 0 {
		view.Lost(list[:n]...)
	}
}

// handleKeyFrameRequest asks for a key frame for a client that can't continue without one, unless one is
// already on its way.
func (v *VideoSession) handleKeyFrameRequest(ssrc uint32) {
	v.session.outMu.Lock()
	queued := slices.ContainsFunc(v.panes, func(p pane) bool {
		return p.ssrc == ssrc && p.screen != nil && v.keyFrameQueued(p.screen.slot)
	})
	v.session.outMu.Unlock()
	if view, _, _, _ := v.viewBySSRC(ssrc); view != nil && !queued {
		view.KeyFrame()
	}
}

// noteReception handles the client's reports about how much has arrived.
func (v *VideoSession) noteReception(blocks []rtcp.ReceptionReport, now time.Time) {
	x, worst := v.session, uint8(0)
	x.outMu.Lock()
	for _, b := range blocks {
		for i := range v.panes {
			if v.panes[i].ssrc != b.SSRC {
				continue
			}
			worst = max(worst, b.FractionLost)
			x.report.updateRTT(b, now)
		}
	}
	sendRate := uint64(0)
	for i := range v.panes {
		sendRate += v.panes[i].rate.current(now)
	}
	changed := v.bandwidth.onLoss(worst, sendRate, now)
	x.outMu.Unlock()
	if changed {
		v.shareBandwidth()
	}
}

// noteSenderReport notes a report about the client's own streams. Session.inMu is held.
func (v *VideoSession) noteSenderReport(p *rtcp.SenderReport, now time.Time) {
	for _, t := range v.tracks {
		for i := range t.layers {
			if l := &t.layers[i]; l.ssrc.Load() == p.SSRC {
				l.state.lastSR, l.state.lastSRAt = uint32(p.NTPTime>>16), now
			}
		}
	}
}

// send sends reports at once.
func (v *VideoSession) send(packets ...rtcp.Packet) {
	v.session.outMu.Lock()
	defer v.session.outMu.Unlock()
	v.session.sendReports(packets)
}

// sendDueReports sends the reports of each second: a sender report for each slot that was used since the last
// one, and what arrived of each track.
func (v *VideoSession) sendDueReports(now time.Time) {
	x := v.session
	if !x.inMu.TryLock() { // packets are being handled: the next sweep will do it
		return
	}
	defer x.inMu.Unlock()
	var all []rtcp.Packet
	addSenderReport := func(ssrc, clock, packets, octets uint32, reported *uint32) {
		if packets != *reported {
			*reported = packets
			all = append(all, &rtcp.SenderReport{SSRC: ssrc, NTPTime: ntp(now.UnixNano()), RTPTime: clock, PacketCount: packets, OctetCount: octets})
		}
	}
	x.outMu.Lock()
	for i := range v.panes {
		p := &v.panes[i]
		addSenderReport(p.ssrc, p.clock(now), p.packets, p.octets, &p.reported)
	}
	e := &v.sound
	addSenderReport(e.ssrc, e.clock(now), e.packets, e.octets, &e.reported)
	limitRaised := v.bandwidth.increase(now)
	backlogChanged := v.queue.endWindow(now)
	starved := v.viewsNeedingKeyFrame() // views whose pictures were dropped from a full queue
	x.outMu.Unlock()
	blocks := x.uplink.report(now)
	for _, t := range v.tracks {
		for i := range t.layers {
			blocks = append(blocks, t.layers[i].state.report(now)...)
		}
	}
	if blocks != nil {
		all = append(all, &rtcp.ReceiverReport{SSRC: v.arrivals.localSSRC, Reports: blocks})
	}
	if all != nil {
		v.send(append(all, rtcp.NewCNAMESourceDescription(v.arrivals.localSSRC, "guantong"))...)
	}
	if limitRaised || backlogChanged {
		v.shareBandwidth()
	}
	for _, view := range starved {
		view.KeyFrame()
	}
}
