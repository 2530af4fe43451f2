package tcpcl

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
)

// hand is the other end of a session, whose messages the test writes itself.
type hand struct {
	t    *testing.T
	conn net.Conn
	s    *session
	c    Counters
	came chan []byte
	have []byte
	over bool
}

// byHand connects a session to a hand, inside a synctest bubble.
func byHand(t *testing.T, theirs Init) *hand {
	t.Helper()
	ours, conn := net.Pipe()
	h := &hand{t: t, conn: conn, came: make(chan []byte, 1024)}
	mine := Init{Keepalive: 30, SegmentMRU: maxSegment, TransferMRU: maxBundle, NodeID: "ipn:1.0"}
	h.s = newSession(ours, &Peer{Name: "hand", Node: bundle.IPN(5001, 0)}, mine, theirs)
	h.s.sends, h.s.count, h.s.log, h.s.now = true, &h.c, slog.New(slog.DiscardHandler), time.Now
	h.s.profile = DefaultProfile()
	h.s.start()
	go func() {
		defer close(h.came)
		for {
			b := make([]byte, 64<<10)
			n, err := conn.Read(b)
			if err != nil {
				return
			}
			h.came <- b[:n]
		}
	}()
	t.Cleanup(func() {
		h.s.end(errors.New("the test is over"))
		_ = conn.Close()
		h.s.running.Wait()
	})
	return h
}

func usual() Init {
	return Init{Keepalive: 30, SegmentMRU: 1000, TransferMRU: 100_000, NodeID: "ipn:5001.0"}
}

// say sends octets.
func (h *hand) say(text string) {
	h.t.Helper()
	b, err := hex.DecodeString(strings.ReplaceAll(text, " ", ""))
	if err != nil {
		h.t.Fatal(err)
	}
	_ = h.conn.SetWriteDeadline(time.Now().Add(time.Minute))
	if _, err := h.conn.Write(b); err != nil && !h.over {
		h.t.Fatalf("say %s: %v", text, err)
	}
	synctest.Wait()
}

// hears expects exactly these octets.
func (h *hand) hears(text string) {
	h.t.Helper()
	want, err := hex.DecodeString(strings.ReplaceAll(text, " ", ""))
	if err != nil {
		h.t.Fatal(err)
	}
	synctest.Wait()
	for {
		select {
		case b, ok := <-h.came:
			if ok {
				h.have = append(h.have, b...)
				synctest.Wait()
				continue
			}
		default:
		}
		break
	}
	if !bytes.Equal(h.have, want) {
		h.t.Fatalf("heard %x instead of %x", h.have, want)
	}
	h.have = nil
}

func (h *hand) isOver(why error) {
	h.t.Helper()
	synctest.Wait()
	select {
	case <-h.s.Done():
	default:
		h.t.Fatal("the session goes on")
	}
	for len(h.s.events) > 0 {
		<-h.s.events
	}
	if _, err := h.s.ReceiveBundle(h.t.Context()); !errors.Is(err, transports.ErrClosed) || why != nil && !errors.Is(err, why) {
		h.t.Fatal(err)
	}
}

// bundle returns the next event of the session.
func (h *hand) bundle() bearer.Bundle {
	h.t.Helper()
	ctx, cancel := context.WithTimeout(h.t.Context(), time.Second)
	defer cancel()
	p, err := h.s.ReceiveBundle(ctx)
	if err != nil {
		h.t.Fatal(err)
	}
	return p
}

func (h *hand) send(transfer uint64, data string) {
	h.t.Helper()
	if err := h.s.SendBundle(bearer.Bundle{Transfer: transfer, Data: []byte(data)}); err != nil {
		h.t.Fatal(err)
	}
}

func TestABundleIsAcknowledgedOnlyWhenItIsInTheRecord(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		h := byHand(t, usual())
		// Flag START.
		h.say("01 02 0000000000000007 0000000d 00 0001 0008 0000000000000003 0000000000000001 61")
		// Every segment but the last is acknowledged at once.
		h.hears("02 02 0000000000000007 0000000000000001")
		h.say("01 01 0000000000000007 0000000000000002 6263") // flag END
		h.hears("")
		p := h.bundle()
		if p.Answer != bearer.NoAnswer || string(p.Data) != "abc" {
			t.Fatalf("%+v", p)
		}
		if err := h.s.SendBundle(bearer.Bundle{Answer: bearer.Taken, Transfer: p.Transfer}); err != nil {
			t.Fatal(err)
		}
		h.hears("02 01 0000000000000007 0000000000000003")
	})
}

func TestAnswersGoOutInTheOrderInWhichBundlesCame(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		h := byHand(t, usual())
		h.s.peer.Site = 2
		for i, id := range []string{"00", "01", "02"} {
			h.say("01 03 00000000000000" + id + " 00000000 0000000000000001 0" + string("123"[i]))
		}
		var got []bearer.Bundle
		for range 3 {
			got = append(got, h.bundle())
		}
		for _, x := range []struct {
			which int
			kind  bearer.Answer
			hears string
		}{
			{2, bearer.Refused, ""},
			{1, bearer.Later, ""},
			{0, bearer.Taken, "02 03 0000000000000000 0000000000000001 03 02 0000000000000001 03 04 0000000000000002"},
		} {
			if err := h.s.SendBundle(bearer.Bundle{Answer: x.kind, Transfer: got[x.which].Transfer}); err != nil {
				t.Fatal(err)
			}
			h.hears(x.hears)
		}
	})
}

// TestANodeOfOthersGetsNoRefusalOfAWholeBundle covers HDTN, which can't handle an acknowledgement after a
// refusal.
func TestANodeOfOthersGetsNoRefusalOfAWholeBundle(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		h := byHand(t, usual())
		for i, kind := range []bearer.Answer{bearer.Later, bearer.Refused} {
			h.say("01 03 000000000000000" + string("01"[i]) + " 00000000 0000000000000001 61")
			if err := h.s.SendBundle(bearer.Bundle{Answer: kind, Transfer: h.bundle().Transfer}); err != nil {
				t.Fatal(err)
			}
			h.hears("02 03 000000000000000" + string("01"[i]) + " 0000000000000001")
		}
		if n := h.c.RefusedHere.Load(); n != 2 {
			t.Errorf("%d are counted", n)
		}
	})
}

// TestANodeOfOthersGetsNoRefusalOfABundleThatIsTooLarge covers HDTN, which ignores our limit. Later bundles
// must get through.
func TestANodeOfOthersGetsNoRefusalOfABundleThatIsTooLarge(t *testing.T) {
	for name, length := range map[string]string{"announced": "0000000d 00 0001 0008 0000000000000005", "not announced": "00000000"} {
		bubble.Test(t, func(t *testing.T) {
			h := byHand(t, usual())
			h.s.mine.TransferMRU = 3
			h.say("01 02 0000000000000000 " + length + " 0000000000000002 6161")
			h.hears("02 02 0000000000000000 0000000000000002")
			h.say("01 00 0000000000000000 0000000000000002 6161")
			h.hears("02 00 0000000000000000 0000000000000004")
			h.say("01 01 0000000000000000 0000000000000001 61")
			h.hears("02 01 0000000000000000 0000000000000005")
			h.say("01 03 0000000000000001 00000000 0000000000000001 62")
			p := h.bundle()
			if string(p.Data) != "b" {
				t.Errorf("%s: %q arrived", name, p.Data)
			}
			if err := h.s.SendBundle(bearer.Bundle{Answer: bearer.Taken, Transfer: p.Transfer}); err != nil {
				t.Fatal(err)
			}
			h.hears("02 03 0000000000000001 0000000000000001")
			if n := h.c.RefusedHere.Load(); n != 1 {
				t.Errorf("%s: %d are counted", name, n)
			}
		})
	}
}

func TestABundleGoesOutInSegmentsAndIsTakenWithItsLastAcknowledgement(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		theirs := usual()
		theirs.SegmentMRU = 2
		h := byHand(t, theirs)
		h.send(42, "abcde")
		h.hears("01 02 0000000000000000 0000000d 00 0001 0008 0000000000000005 0000000000000002 6162" +
			"01 00 0000000000000000 0000000000000002 6364" + "01 01 0000000000000000 0000000000000001 65")
		h.say("02 02 0000000000000000 0000000000000002 02 00 0000000000000000 0000000000000004")
		select {
		case p := <-h.s.events:
			t.Fatalf("%+v before the last acknowledgement", p)
		default:
		}
		h.say("02 01 0000000000000000 0000000000000005")
		if p := h.bundle(); p.Answer != bearer.Taken || p.Transfer != 42 {
			t.Fatalf("%+v", p)
		}
		h.send(43, "f")
		h.hears("01 03 0000000000000001 00000000 0000000000000001 66")
	})
}

func TestEachRefusalIsToldAsWhatItMeans(t *testing.T) {
	for reason, want := range []bearer.Answer{bearer.Later, bearer.Taken, bearer.Later, bearer.Later, bearer.Refused, bearer.Refused, bearer.Later, bearer.Later} {
		bubble.Test(t, func(t *testing.T) {
			h := byHand(t, usual())
			h.send(9, "x")
			h.hears("01 03 0000000000000000 00000000 0000000000000001 78")
			h.say("03 0" + string("01234567"[reason]) + " 0000000000000000")
			h.say("03 00 0000000000000000") // the peer refuses each segment that was on its way
			if p := h.bundle(); p.Answer != want || p.Transfer != 9 {
				t.Errorf("reason %d: %+v", reason, p)
			}
			select {
			case <-h.s.Done():
				t.Errorf("reason %d ends the session", reason)
			default:
			}
		})
	}
}

func TestABundleThatThePeerCannotTakeIsNotSent(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		theirs := usual()
		theirs.TransferMRU = 3
		h := byHand(t, theirs)
		h.send(1, "abcd")
		h.hears("")
		if p := h.bundle(); p.Answer != bearer.Refused || p.Transfer != 1 {
			t.Fatalf("%+v", p)
		}
	})
}

// TestWhatIsNotAcceptableIsRefused covers our reasons for refusals (RFC 9174 §5.2.4). The session continues.
func TestWhatIsNotAcceptableIsRefused(t *testing.T) {
	for _, c := range []struct{ name, says, hears string }{
		{"an extension that is critical and not known", "01 03 0000000000000005 00000006 01 8000 0001 aa 0000000000000001 61", "03 05 0000000000000005"},
		{"a transfer length of 7 octets", "01 02 0000000000000005 0000000c 00 0001 0007 00000000000003 0000000000000001 61", "03 05 0000000000000005"},
		{"two transfer lengths", "01 02 0000000000000005 0000001a 00 0001 0008 0000000000000003 00 0001 0008 0000000000000003 0000000000000001 61", "03 04 0000000000000005"},
		{"a transfer over the MRU", "01 02 0000000000000005 0000000d 00 0001 0008 0000000000100001 0000000000000001 61", "03 04 0000000000000005"},
		{"more than the transfer length", "01 03 0000000000000005 0000000d 00 0001 0008 0000000000000001 0000000000000002 6162", "03 04 0000000000000005"},
		{"less than the transfer length", "01 03 0000000000000005 0000000d 00 0001 0008 0000000000000003 0000000000000002 6162", "03 04 0000000000000005"},
		{"a bundle of nothing", "01 03 0000000000000005 00000000 0000000000000000", "03 04 0000000000000005"},
	} {
		bubble.Test(t, func(t *testing.T) {
			h := byHand(t, usual())
			h.s.peer.Site = 2
			h.say(c.says)
			h.hears(c.hears)
			// The next one may begin, although the refused one had no END.
			h.say("01 03 0000000000000006 00000000 0000000000000001 62")
			if p := h.bundle(); string(p.Data) != "b" {
				t.Errorf("%s: %+v", c.name, p)
			}
			if h.c.RefusedHere.Load() != 1 {
				t.Errorf("%s: %d refused", c.name, h.c.RefusedHere.Load())
			}
		})
	}
}

func TestSegmentsOfARefusedBundleAreRefusedToo(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		h := byHand(t, usual())
		h.say("01 02 0000000000000005 00000005 01 8000 0000 0000000000000001 61")
		h.hears("03 05 0000000000000005")
		h.say("01 00 0000000000000005 0000000000000001 61")
		h.hears("03 05 0000000000000005")
		h.say("01 01 0000000000000005 0000000000000001 61")
		h.hears("03 05 0000000000000005")
	})
}

// TestWhoDoesNotKeepToTheProtocolIsTurnedAway lists violations that end a session, with the answer that the
// RFC requires.
func TestWhoDoesNotKeepToTheProtocolIsTurnedAway(t *testing.T) {
	for _, c := range []struct{ name, says, hears string }{
		{"an acknowledgement of what was never sent", "02 01 0000000000000003 0000000000000001", "06 03 02"},
		{"an acknowledgement of more than was sent", "02 01 0000000000000000 0000000000000002", "06 03 02"},
		{"a refusal of what was never sent", "03 04 0000000000000003", "06 03 03"},
		{"segments of two bundles mixed", "01 02 0000000000000005 00000000 0000000000000001 61 01 02 0000000000000006 00000000 0000000000000001 61", "02 02 0000000000000005 0000000000000001 06 03 01"},
		{"a segment of a bundle that was not begun", "01 00 0000000000000005 0000000000000001 61", "06 03 01"},
		{"a transfer ID that is there twice", "01 03 0000000000000005 00000000 0000000000000001 61 01 03 0000000000000005 00000000 0000000000000001 61", "06 03 01"},
		{"a second SESS_INIT", "07 0000 0000000000001000 0000000000001000 0000 00000000", "06 03 07"},
		{"a message of no known type", "2a", "06 01 2a"},
		{"a segment over the MRU", "01 03 0000000000000000 00000000 0000000000010001", "06 02 01"},
		{"an answer to a termination that there was not", "05 01 00", "06 03 05"},
	} {
		bubble.Test(t, func(t *testing.T) {
			h := byHand(t, usual())
			h.send(1, "x")
			h.hears("01 03 0000000000000000 00000000 0000000000000001 78")
			h.over = true
			h.say(c.says)
			h.hears(c.hears)
			h.isOver(nil)
			if h.c.Offences.Load() != 1 {
				t.Errorf("%s: %d offences", c.name, h.c.Offences.Load())
			}
		})
	}
}

func TestAnAcknowledgementThatComesTwiceIsRejectedAndNoMore(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		h := byHand(t, usual())
		h.send(1, "x")
		h.hears("01 03 0000000000000000 00000000 0000000000000001 78")
		h.say("02 03 0000000000000000 0000000000000001 02 03 0000000000000000 0000000000000001")
		h.hears("06 03 02")
		h.send(2, "y")
		h.hears("01 03 0000000000000001 00000000 0000000000000001 79")
	})
}

func TestKeepalivesGoOutAtTheSmallerIntervalAndSilenceEndsTheSession(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		theirs := usual()
		theirs.Keepalive = 10
		h := byHand(t, theirs)
		time.Sleep(9 * time.Second) // by the clock of the bubble
		h.hears("")
		time.Sleep(2 * time.Second)
		h.hears("04")
		h.say("04")
		time.Sleep(21 * time.Second)
		h.hears("04 04 05 00 01")
		h.isOver(nil)
		if h.c.Stalled.Load() != 1 {
			t.Errorf("%d stalled", h.c.Stalled.Load())
		}
	})
}

func TestWhoSaysKeepaliveStays(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		theirs := usual()
		theirs.Keepalive = 10
		h := byHand(t, theirs)
		for range 20 {
			time.Sleep(9 * time.Second)
			h.say("04")
		}
		select {
		case <-h.s.Done():
			t.Error("it was ended")
		default:
		}
	})
}

func TestWithoutKeepalivesNothingIsSaid(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		theirs := usual()
		theirs.Keepalive = 0
		h := byHand(t, theirs)
		time.Sleep(time.Hour)
		h.hears("")
	})
}

func TestWhoNeverAcknowledgesIsTurnedAway(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		theirs := usual()
		theirs.Keepalive = 0
		h := byHand(t, theirs)
		h.send(1, "x")
		time.Sleep(ackLimit + 2*upkeepEvery)
		h.hears("01 03 0000000000000000 00000000 0000000000000001 78 05 00 01")
		time.Sleep(2 * graceLimit)
		h.isOver(nil)
		if h.c.Stalled.Load() != 1 {
			t.Errorf("%d stalled", h.c.Stalled.Load())
		}
	})
}

func TestWhoDoesNotReadIsTurnedAway(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		ours, conn := net.Pipe()
		defer conn.Close()
		s := newSession(ours, &Peer{}, usual(), usual())
		var c Counters
		s.sends, s.count, s.log, s.now = true, &c, slog.New(slog.DiscardHandler), time.Now
		s.start()
		err := s.SendBundle(bearer.Bundle{Transfer: 1, Data: []byte("x")})
		if !errors.Is(err, transports.ErrClosed) || c.Stalled.Load() == 0 {
			t.Errorf("%v, %d stalled", err, c.Stalled.Load())
		}
		s.running.Wait()
	})
}

func TestAMessageThatComesTooSlowlyEndsTheSession(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		theirs := usual()
		theirs.Keepalive = 0
		h := byHand(t, theirs)
		h.over = true
		h.say("01 03 0000000000000000 00000000 000000000000ffff")
		for range 40 {
			time.Sleep(messageLimit / 30)
			h.say("61")
		}
		h.isOver(nil)
	})
}

func TestASessionEndsInOrder(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		h := byHand(t, usual())
		h.say("01 02 0000000000000000 00000000 0000000000000001 61")
		h.hears("02 02 0000000000000000 0000000000000001")
		h.say("05 00 03")
		h.hears("05 01 03") // repeats the reason
		if err := h.s.SendBundle(bearer.Bundle{Transfer: 1, Data: []byte("x")}); !errors.Is(err, transports.ErrClosed) {
			t.Error("a bundle is begun after the end was:", err)
		}
		h.say("01 01 0000000000000000 0000000000000001 62") // a transfer in progress may finish
		p := h.bundle()
		if err := h.s.SendBundle(bearer.Bundle{Answer: bearer.Taken, Transfer: p.Transfer}); err != nil {
			t.Fatal(err)
		}
		h.hears("02 01 0000000000000000 0000000000000002")
		h.isOver(nil)
	})
}

func TestABundleThatBeginsAfterTheEndIsRefused(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		h := byHand(t, usual())
		h.send(1, "x")
		h.hears("01 03 0000000000000000 00000000 0000000000000001 78")
		h.s.Close("test")
		h.hears("05 00 00")
		h.say("01 03 0000000000000000 00000000 0000000000000001 61")
		h.hears("03 06 0000000000000000")
		// The session waits for transfers in progress.
		h.say("05 01 00 02 03 0000000000000000 0000000000000001")
		if p := h.bundle(); p.Answer != bearer.Taken {
			t.Errorf("%+v", p)
		}
		h.isOver(nil)
	})
}

// TestAFloodOfSegmentsIsBounded keeps sending while the record accepts nothing.
func TestAFloodOfSegmentsIsBounded(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		h := byHand(t, usual())
		go func() {
			for {
				if _, err := h.s.ReceiveBundle(t.Context()); err != nil {
					return
				}
			}
		}()
		var all []byte
		for id := range uint64(maxAnswers + 3) {
			all = Segment{Flags: Start | End, Transfer: id, Data: []byte("x")}.Append(all)
		}
		for part := range slices.Chunk(all, 32<<10) {
			if _, err := h.conn.Write(part); err != nil && !errors.Is(err, io.ErrClosedPipe) {
				t.Fatal(err)
			}
		}
		synctest.Wait()
		h.s.mu.Lock()
		defer h.s.mu.Unlock()
		if n := len(h.s.waiting); n != maxAnswers {
			t.Errorf("%d wait for the record", n)
		}
		if h.c.RefusedHere.Load() != 3 {
			t.Errorf("%d refused", h.c.RefusedHere.Load())
		}
	})
}
