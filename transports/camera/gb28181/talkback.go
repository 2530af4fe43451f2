package gb28181

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/pion/rtp"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/tone"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// talkback makes a device with a loudspeaker a leg of talk groups. It implements radio.Air. A broadcast (GB/T
// 28181 §9.12) asks the device to call us. The call then stays up, so that no speech has to wait for it.
// The microphone is heard while it picks up a voice, except just after we have sent speech (echo).
type talkback struct {
	server  *Server
	cfg     Device
	channel *radio.Channel // connects the device to its groups, as if it were a radio

	mu          sync.Mutex
	call        *speechCall
	asking      bool          // askLoop is running
	poke        chan struct{} // wakes askLoop at once
	askedAt     time.Time     // when the device was last asked to call us
	silentCalls int           // consecutive calls that were given up for silence soon after they began

	micMu         sync.Mutex
	decoder       codec.Decoder
	voiceDetector *tone.Voice
	pcm           []int16
	talking       bool         // the channel was told that the device talks
	soundAt       time.Time    // when sound last came from the microphone
	lastSent      atomic.Int64 // when speech was last sent, in Unix ns
}

// speechCall is the device's call for speech.
type speechCall struct {
	dialog *dialog
	conn   *rtpConn
	ssrc   uint32
	twoWay bool // the device's speech comes on this call, too
	cancel context.CancelFunc

	seq       uint16
	timestamp uint32
	encoder   codec.Encoder
	buf       []byte
}

var _ radio.Air = (*talkback)(nil)

const (
	echoWindow      = 400 * time.Millisecond // how long the microphone is ignored after speech was sent
	callBackTimeout = 10 * time.Second       // how long a device may take to call us
	askAgain        = 30 * time.Second       // how long to wait before asking again
	pcmaPacket      = 160                    // octets in 20 ms
	// After this long without a packet the device's talk ends, so that others can talk.
	talkTimeout = 600 * time.Millisecond
)

func newTalkback(s *Server, cfg Device) (*talkback, error) {
	t := &talkback{server: s, cfg: cfg, poke: make(chan struct{}, 1), voiceDetector: tone.NewVoice(tone.VoiceConfig{})}
	var err error
	if t.decoder, err = codec.NewDecoder(codec.PCMA); err != nil {
		return nil, err
	}
	c := radio.Config{Name: cmp.Or(cfg.Name, string(cfg.ID)), Gateway: s.Name(), Unit: cfg.Unit, Format: codec.L16}
	for i, g := range cfg.Groups { // the first group gets the highest priority
		c.Routes = append(c.Routes, radio.Route{Group: g, Net: "gb28181/" + string(cfg.ID), Priority: uint8(max(0, 255-i))})
	}
	t.channel, err = radio.NewChannel(c, s.deps.Radio, t)
	return t, err
}

// requestCall asks the device to call us, repeatedly while it is online and hasn't called.
func (t *talkback) requestCall() {
	t.mu.Lock()
	startLoop := !t.asking
	t.asking = true
	t.mu.Unlock()
	if !startLoop {
		jobs.Poke(t.poke)
		return
	}
	if !t.server.spawn(t.askLoop) {
		t.mu.Lock()
		t.asking = false
		t.mu.Unlock()
	}
}

func (t *talkback) askLoop(ctx context.Context) {
	defer func() {
		t.mu.Lock()
		t.asking = false
		t.mu.Unlock()
	}()
	for ctx.Err() == nil {
		t.server.mu.Lock()
		d := t.server.devices[t.cfg.ID]
		online := d != nil && d.online
		t.server.mu.Unlock()
		if !online {
			return
		}
		t.mu.Lock()
		shouldAsk := t.call == nil && t.server.deps.Now().Sub(t.askedAt) > callBackTimeout
		if shouldAsk {
			t.askedAt = t.server.deps.Now()
		}
		t.mu.Unlock()
		if shouldAsk {
			d.enqueue(func(ctx context.Context) {
				t.mu.Lock()
				t.askedAt = t.server.deps.Now() // it may have waited behind other tasks
				t.mu.Unlock()
				m := message{XMLName: element("Notify"), CmdType: "Broadcast", SN: t.server.nextSN(),
					SourceID: t.server.cfg.ID, TargetID: d.speaker()}
				if err := d.send(ctx, m); err != nil {
					t.logRefusal(err.Error())
				}
			})
		}
		select {
		case <-ctx.Done():
		case <-t.poke:
		case <-time.After(askAgain):
		}
	}
}

func (t *talkback) logRefusal(why string) {
	t.server.deps.Log.Warn("GB/T 28181: a device does not talk back", "id", t.cfg.ID, "why", why)
}

// expectsCall reports whether the device was asked to call.
func (t *talkback) expectsCall() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.call == nil && !t.askedAt.IsZero() && t.server.deps.Now().Sub(t.askedAt) < callBackTimeout
}

// onInvite handles calls: of devices for speech, and of higher platforms for pictures.
func (s *Server) onInvite(req *sip.Request, tx sip.ServerTransaction) {
	if u := s.platformOf(req); u != nil {
		u.onInvite(req, tx)
		return
	}
	d := s.senderOf(req, tx)
	if d == nil {
		return
	}
	t := s.talkbackOf(d.id)
	if t == nil || !t.expectsCall() {
		s.answer(tx, req, 403, "Nobody asked")
		return
	}
	if err := t.answerCall(req, tx); err != nil {
		s.bad.sdp.Add(1)
		s.deps.Log.Warn("GB/T 28181: a device's call for speech cannot be taken", "id", d.id, "error", err)
		s.answer(tx, req, 488, "Not Acceptable Here")
	}
}

// answerCall answers the device's call.
func (t *talkback) answerCall(req *sip.Request, tx sip.ServerTransaction) error {
	offer, err := parseSDP(sdpOf(req))
	if err != nil {
		return err
	}
	if offer.media != "audio" || !slices.Contains(offer.payloads, payloadPCMA) {
		return fmt.Errorf("%w: no G.711 A-law", errBadSDP)
	}
	s, media := t.server, mediaForOffer(offer)
	enc, err := codec.NewEncoder(codec.Params{ID: codec.PCMA})
	if err != nil {
		return err
	}
	conn, err := openRTPConn(&s.ports, media)
	if err != nil {
		return err
	}
	call := &speechCall{conn: conn, ssrc: offer.ssrc, twoWay: offer.direction != "recvonly", encoder: enc,
		seq:       uint16(sipstack.Random()),
		timestamp: uint32(sipstack.Random())}
	if call.ssrc == 0 {
		const recorded = false
		call.ssrc = s.ssrc(recorded)
	}
	answer := description{
		session: "Play", addr: s.localAddr(sourceOf(req).Addr()), port: conn.port, media: "audio",
		tcp: media != UDP, setup: media.setup(), payloads: []int{payloadPCMA},
		formats:   map[int]string{payloadPCMA: "PCMA/8000"},
		direction: map[bool]string{true: "sendrecv", false: "sendonly"}[call.twoWay], ssrc: call.ssrc,
	}
	call.dialog = s.acceptDialog(req)
	res := call.dialog.accept(req, []byte(answer.write(s.cfg.ID)))
	ctx, cancel := context.WithCancel(context.Background())
	call.cancel, call.dialog.onBye = cancel, cancel
	call.dialog.register()
	err = call.dialog.answerCall(ctx, cancel, tx, res)
	started := err == nil && s.spawn(func(serverCtx context.Context) {
		defer context.AfterFunc(serverCtx, cancel)()
		t.serve(ctx, call, netip.AddrPortFrom(offer.addr, offer.port), sourceOf(req).Addr())
	})
	if !started {
		cancel()
		call.dialog.unregister()
		conn.close()
	}
	return err
}

// serve runs the call until it is hung up.
func (t *talkback) serve(ctx context.Context, call *speechCall, to netip.AddrPort, device netip.Addr) {
	defer call.cancel()
	gaveUpOnSilence := false
	err := call.conn.setPeer(ctx, to)
	if err == nil {
		t.mu.Lock()
		t.call = call
		t.channel.Up(true)
		t.mu.Unlock()
		t.server.deps.Log.Info("GB/T 28181: a device talks in its groups", "id", t.cfg.ID, "both ways", call.twoWay)
		buffer := &reorderBuffer{ssrc: 0, bad: &t.server.bad, now: t.server.deps.Now, onPacket: func(p *rtp.Packet, _ bool) {
			if call.twoWay && p.PayloadType == payloadPCMA {
				t.handleSound(p.Payload)
			}
		}, reception: t.server.newReception(speechClock)}
		call.conn.onRTCP = func(b []byte) { buffer.reception.handleRTCP(b, t.server.deps.Now()) }
		receiveErr := make(chan error, 1)
		go func() {
			receiveErr <- call.conn.receive([]netip.Addr{device, to.Addr()}, buffer.push,
				func() { t.server.bad.foreign.Add(1) })
			call.cancel()
		}()
		began := t.server.deps.Now()
		t.watchSound(ctx, func(now time.Time) {
			buffer.reception.sendReport(call.conn, now)
			gaveUpOnSilence = call.twoWay && t.giveUpOnSilence(began, time.Unix(0, buffer.last.Load()), now)
			if gaveUpOnSilence {
				call.cancel()
			}
		})
		call.conn.close()
		err = <-receiveErr
	}
	call.conn.close()
	t.drop(call)
	call.dialog.unregister()
	call.dialog.hangUp()
	if gaveUpOnSilence { // ask only after hanging up, since the device may have room for just one call
		t.requestCall()
	}
	t.server.deps.Log.Info("GB/T 28181: a device's call for speech is over", "id", t.cfg.ID, "silent", gaveUpOnSilence,
		"error", err)
}

// A restarted device has forgotten its call, so we hang up a call without packets and ask for a new one.
// But some healthy devices send only while somebody speaks, so we do that only maxSilentCalls times in a row.
const (
	callSilenceTimeout  = 10 * time.Second // without a packet, for a device that sends and receives
	maxSilentCalls      = 2
	healthyCallDuration = time.Minute // after this long with sound, silentCalls begins again at 0
)

// giveUpOnSilence reports whether to give up a call because nothing arrives, and counts such calls.
func (t *talkback) giveUpOnSilence(began, lastPacketAt, now time.Time) bool {
	if lastPacketAt.Before(began) { // no packet has come yet
		lastPacketAt = began
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if now.Sub(lastPacketAt) <= callSilenceTimeout || t.silentCalls >= maxSilentCalls {
		return false
	}
	t.silentCalls++
	if lastPacketAt.Sub(began) > healthyCallDuration {
		t.silentCalls = 0
	}
	t.askedAt = time.Time{} // the device may be asked at once to call again
	return true
}

// drop ends a call if it is still the current one.
func (t *talkback) drop(call *speechCall) {
	t.mu.Lock()
	current := call != nil && t.call == call
	if current {
		t.call = nil
		t.channel.Up(false)
	}
	t.mu.Unlock()
	if current {
		call.cancel()
		t.endTalk()
	}
}

// watchSound ends the device's talk if its sound stops in the middle. It runs until ctx ends and calls
// onTick a few times a second.
func (t *talkback) watchSound(ctx context.Context, onTick func(time.Time)) {
	for range jobs.Every(ctx, talkTimeout/2) {
		onTick(t.server.deps.Now())
		t.micMu.Lock()
		if t.talking && time.Since(t.soundAt) > talkTimeout {
			t.endTalkLocked()
		}
		t.micMu.Unlock()
	}
}

// receivesSound reports whether sound arrives from the device's microphone.
func (t *talkback) receivesSound() bool {
	t.micMu.Lock()
	defer t.micMu.Unlock()
	return time.Since(t.soundAt) < talkTimeout
}

// hangUp ends the call. The device may be asked at once to call again.
func (t *talkback) hangUp() {
	t.mu.Lock()
	call := t.call
	if call != nil {
		t.askedAt = time.Time{}
	}
	t.mu.Unlock()
	t.drop(call)
}

var errNoCall = errors.New("the device has not called for speech")

// Key implements radio.Air. There is no transmitter to switch on; speech only needs the call.
func (t *talkback) Key(radio.Transmission) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.call == nil {
		return errNoCall
	}
	return nil
}

// Unkey implements radio.Air.
func (t *talkback) Unkey() {}

// Send implements radio.Air. It takes 20 ms of 16-bit PCM (L16).
func (t *talkback) Send(payload []byte) {
	if len(payload) != 2*codec.FrameSamples {
		return
	}
	t.lastSent.Store(time.Now().UnixNano())
	t.mu.Lock()
	defer t.mu.Unlock()
	call := t.call
	if call == nil {
		return
	}
	var pcm [codec.FrameSamples]int16
	for i := range pcm {
		pcm[i] = int16(binary.NativeEndian.Uint16(payload[2*i:]))
	}
	p := rtp.Header{Version: 2, PayloadType: payloadPCMA, SequenceNumber: call.seq, Timestamp: call.timestamp, SSRC: call.ssrc}
	call.seq++
	call.timestamp += pcmaPacket
	head, err := p.Marshal()
	if err != nil {
		return
	}
	if call.buf, err = call.encoder.Encode(append(call.buf[:0], head...), pcm[:]); err != nil {
		return
	}
	if call.conn.send(call.buf) != nil && call.conn.media != UDP {
		call.cancel() // the TCP connection is broken; askLoop will ask for a new call
	}
}

// handlePictureSound takes the sound that comes with the pictures. It is used only if the call brings none.
func (t *talkback) handlePictureSound(pcma []byte) {
	t.mu.Lock()
	wanted := t.call != nil && !t.call.twoWay
	t.mu.Unlock()
	if wanted {
		t.handleSound(pcma)
	}
}

// handleSound takes the microphone's sound in G.711 A-law.
func (t *talkback) handleSound(pcma []byte) {
	t.micMu.Lock()
	defer t.micMu.Unlock()
	t.soundAt = time.Now()
	var err error
	if t.pcm, err = t.decoder.Decode(t.pcm, pcma[:min(len(pcma), 8*pcmaPacket)]); err != nil {
		return
	}
	for len(t.pcm) >= codec.FrameSamples {
		t.handleFrame((*[codec.FrameSamples]int16)(t.pcm))
		t.pcm = append(t.pcm[:0], t.pcm[codec.FrameSamples:]...)
	}
}

func (t *talkback) handleFrame(pcm *[codec.FrameSamples]int16) {
	if time.Since(time.Unix(0, t.lastSent.Load())) < echoWindow {
		t.endTalkLocked()
		return
	}
	speech := t.voiceDetector.Feed(nil, pcm) // empty unless a voice is detected
	if len(speech) > 0 && !t.talking {
		t.talking = true
		t.channel.Carrier(radio.Call{}) // a talker begins
	}
	var raw [2 * codec.FrameSamples]byte
	for ; len(speech) >= codec.FrameSamples; speech = speech[codec.FrameSamples:] {
		for i, v := range speech[:codec.FrameSamples] {
			binary.NativeEndian.PutUint16(raw[2*i:], uint16(v))
		}
		t.channel.Speech(raw[:], 0) // 0: no frames were lost
	}
	if !t.voiceDetector.Active() {
		t.endTalkLocked()
	}
}

func (t *talkback) endTalkLocked() {
	if t.talking {
		t.talking = false
		t.channel.Gone() // the talker has stopped
	}
}

func (t *talkback) endTalk() {
	t.micMu.Lock()
	defer t.micMu.Unlock()
	t.endTalkLocked()
}
