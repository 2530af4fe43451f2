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

// scriptedPeer is the other end of a session. Tests give its messages in hexadecimal, with blanks between the
// fields (see message.go). The first octet is the type: 01 segment, 02 ack, 03 refuse, 04 keepalive, 05 term,
// 06 reject, 07 init. Segments and acks go on with flags (02 start, 01 end) and the transfer ID.
type scriptedPeer struct {
	t           *testing.T
	conn        net.Conn
	session     *session
	counters    Counters
	chunks      chan []byte
	received    []byte
	mayBeClosed bool // write ignores errors
}

// newScriptedPeer starts a session with a scriptedPeer, inside a synctest bubble.
func newScriptedPeer(t *testing.T, theirs Init) *scriptedPeer {
	t.Helper()
	ours, conn := net.Pipe()
	peer := &scriptedPeer{t: t, conn: conn, chunks: make(chan []byte, 1024)}
	mine := Init{Keepalive: 30, SegmentMRU: maxSegment, TransferMRU: maxBundle, NodeID: "ipn:1.0"}
	peer.session = newSession(ours, &Peer{Name: "hand", Node: bundle.IPN(5001, 0)}, mine, theirs)
	peer.session.sends, peer.session.count, peer.session.log, peer.session.now =
		true, &peer.counters, slog.New(slog.DiscardHandler), time.Now
	peer.session.profile = DefaultProfile()
	peer.session.start()
	go func() {
		defer close(peer.chunks)
		for {
			b := make([]byte, 64<<10)
			n, err := conn.Read(b)
			if err != nil {
				return
			}
			peer.chunks <- b[:n]
		}
	}()
	t.Cleanup(func() {
		peer.session.end(errors.New("the test is over"))
		_ = conn.Close()
		peer.session.running.Wait()
	})
	return peer
}

func defaultInit() Init {
	return Init{Keepalive: 30, SegmentMRU: 1000, TransferMRU: 100_000, NodeID: "ipn:5001.0"}
}

// write sends octets to the session.
func (peer *scriptedPeer) write(text string) {
	peer.t.Helper()
	b, err := hex.DecodeString(strings.ReplaceAll(text, " ", ""))
	if err != nil {
		peer.t.Fatal(err)
	}
	_ = peer.conn.SetWriteDeadline(time.Now().Add(time.Minute))
	if _, err := peer.conn.Write(b); err != nil && !peer.mayBeClosed {
		peer.t.Fatalf("say %s: %v", text, err)
	}
	synctest.Wait()
}

// expect checks that the session has sent exactly these octets since the last call.
func (peer *scriptedPeer) expect(text string) {
	peer.t.Helper()
	want, err := hex.DecodeString(strings.ReplaceAll(text, " ", ""))
	if err != nil {
		peer.t.Fatal(err)
	}
	synctest.Wait()
	for {
		select {
		case b, ok := <-peer.chunks:
			if ok {
				peer.received = append(peer.received, b...)
				synctest.Wait()
				continue
			}
		default:
		}
		break
	}
	if !bytes.Equal(peer.received, want) {
		peer.t.Fatalf("heard %x instead of %x", peer.received, want)
	}
	peer.received = nil
}

func (peer *scriptedPeer) expectEnded(why error) {
	peer.t.Helper()
	synctest.Wait()
	select {
	case <-peer.session.Done():
	default:
		peer.t.Fatal("the session hasn't ended")
	}
	for len(peer.session.events) > 0 {
		<-peer.session.events
	}
	if _, err := peer.session.ReceiveBundle(peer.t.Context()); !errors.Is(err, transports.ErrClosed) ||
		why != nil && !errors.Is(err, why) {
		peer.t.Fatal(err)
	}
}

// bundle returns the next event of the session.
func (peer *scriptedPeer) bundle() bearer.Bundle {
	peer.t.Helper()
	ctx, cancel := context.WithTimeout(peer.t.Context(), time.Second)
	defer cancel()
	p, err := peer.session.ReceiveBundle(ctx)
	if err != nil {
		peer.t.Fatal(err)
	}
	return p
}

// sendBundle makes the session send a bundle to the peer.
func (peer *scriptedPeer) sendBundle(transfer uint64, data string) {
	peer.t.Helper()
	if err := peer.session.SendBundle(bearer.Bundle{Transfer: transfer, Data: []byte(data)}); err != nil {
		peer.t.Fatal(err)
	}
}

func TestABundleIsAcknowledgedOnlyWhenItIsInTheRecord(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		peer := newScriptedPeer(t, defaultInit())
		// Flag START.
		peer.write("01 02 0000000000000007 0000000d 00 0001 0008 0000000000000003 0000000000000001 61")
		// Every segment but the last is acknowledged at once.
		peer.expect("02 02 0000000000000007 0000000000000001")
		peer.write("01 01 0000000000000007 0000000000000002 6263") // flag END
		peer.expect("")
		p := peer.bundle()
		if p.Answer != bearer.NoAnswer || string(p.Data) != "abc" {
			t.Fatalf("%+v", p)
		}
		if err := peer.session.SendBundle(bearer.Bundle{Answer: bearer.Taken, Transfer: p.Transfer}); err != nil {
			t.Fatal(err)
		}
		peer.expect("02 01 0000000000000007 0000000000000003")
	})
}

func TestAnswersGoOutInTheOrderInWhichBundlesCame(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		peer := newScriptedPeer(t, defaultInit())
		peer.session.peer.Site = 2 // one of our sites: foreign nodes get no refusals
		for i, id := range []string{"00", "01", "02"} {
			peer.write("01 03 00000000000000" + id + " 00000000 0000000000000001 0" + string("123"[i]))
		}
		var got []bearer.Bundle
		for range 3 {
			got = append(got, peer.bundle())
		}
		for _, x := range []struct {
			which int
			kind  bearer.Answer
			want  string
		}{
			{2, bearer.Refused, ""},
			{1, bearer.Later, ""},
			{0, bearer.Taken, "02 03 0000000000000000 0000000000000001 03 02 0000000000000001 03 04 0000000000000002"},
		} {
			if err := peer.session.SendBundle(bearer.Bundle{Answer: x.kind, Transfer: got[x.which].Transfer}); err != nil {
				t.Fatal(err)
			}
			peer.expect(x.want)
		}
	})
}

// TestANodeOfOthersGetsNoRefusalOfAWholeBundle covers HDTN, which can't handle an acknowledgement after a
// refusal.
func TestANodeOfOthersGetsNoRefusalOfAWholeBundle(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		peer := newScriptedPeer(t, defaultInit())
		for i, kind := range []bearer.Answer{bearer.Later, bearer.Refused} {
			peer.write("01 03 000000000000000" + string("01"[i]) + " 00000000 0000000000000001 61")
			if err := peer.session.SendBundle(bearer.Bundle{Answer: kind, Transfer: peer.bundle().Transfer}); err != nil {
				t.Fatal(err)
			}
			peer.expect("02 03 000000000000000" + string("01"[i]) + " 0000000000000001")
		}
		if n := peer.counters.RefusedHere.Load(); n != 2 {
			t.Errorf("%d are counted", n)
		}
	})
}

// TestANodeOfOthersGetsNoRefusalOfABundleThatIsTooLarge covers HDTN, which ignores our limit. Later bundles
// must get through.
func TestANodeOfOthersGetsNoRefusalOfABundleThatIsTooLarge(t *testing.T) {
	for name, length := range map[string]string{"announced": "0000000d 00 0001 0008 0000000000000005", "not announced": "00000000"} {
		bubble.Test(t, func(t *testing.T) {
			peer := newScriptedPeer(t, defaultInit())
			peer.session.mine.TransferMRU = 3
			peer.write("01 02 0000000000000000 " + length + " 0000000000000002 6161")
			peer.expect("02 02 0000000000000000 0000000000000002")
			peer.write("01 00 0000000000000000 0000000000000002 6161")
			peer.expect("02 00 0000000000000000 0000000000000004")
			peer.write("01 01 0000000000000000 0000000000000001 61")
			peer.expect("02 01 0000000000000000 0000000000000005")
			peer.write("01 03 0000000000000001 00000000 0000000000000001 62")
			p := peer.bundle()
			if string(p.Data) != "b" {
				t.Errorf("%s: %q arrived", name, p.Data)
			}
			if err := peer.session.SendBundle(bearer.Bundle{Answer: bearer.Taken, Transfer: p.Transfer}); err != nil {
				t.Fatal(err)
			}
			peer.expect("02 03 0000000000000001 0000000000000001")
			if n := peer.counters.RefusedHere.Load(); n != 1 {
				t.Errorf("%s: %d are counted", name, n)
			}
		})
	}
}

func TestABundleGoesOutInSegmentsAndIsTakenWithItsLastAcknowledgement(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		theirs := defaultInit()
		theirs.SegmentMRU = 2
		peer := newScriptedPeer(t, theirs)
		peer.sendBundle(42, "abcde")
		peer.expect("01 02 0000000000000000 0000000d 00 0001 0008 0000000000000005 0000000000000002 6162" +
			"01 00 0000000000000000 0000000000000002 6364" + "01 01 0000000000000000 0000000000000001 65")
		peer.write("02 02 0000000000000000 0000000000000002 02 00 0000000000000000 0000000000000004")
		select {
		case p := <-peer.session.events:
			t.Fatalf("%+v before the last acknowledgement", p)
		default:
		}
		peer.write("02 01 0000000000000000 0000000000000005")
		if p := peer.bundle(); p.Answer != bearer.Taken || p.Transfer != 42 {
			t.Fatalf("%+v", p)
		}
		peer.sendBundle(43, "f")
		peer.expect("01 03 0000000000000001 00000000 0000000000000001 66")
	})
}

func TestEachRefusalIsToldAsWhatItMeans(t *testing.T) {
	// The index is the RefuseReason; 7 is unassigned.
	for reason, want := range []bearer.Answer{bearer.Later, bearer.Taken, bearer.Later, bearer.Later, bearer.Refused, bearer.Refused, bearer.Later, bearer.Later} {
		bubble.Test(t, func(t *testing.T) {
			peer := newScriptedPeer(t, defaultInit())
			peer.sendBundle(9, "x")
			peer.expect("01 03 0000000000000000 00000000 0000000000000001 78")
			peer.write("03 0" + string("01234567"[reason]) + " 0000000000000000")
			peer.write("03 00 0000000000000000") // the peer refuses each segment that was on its way
			if p := peer.bundle(); p.Answer != want || p.Transfer != 9 {
				t.Errorf("reason %d: %+v", reason, p)
			}
			select {
			case <-peer.session.Done():
				t.Errorf("reason %d ends the session", reason)
			default:
			}
		})
	}
}

func TestABundleThatThePeerCannotTakeIsNotSent(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		theirs := defaultInit()
		theirs.TransferMRU = 3
		peer := newScriptedPeer(t, theirs)
		peer.sendBundle(1, "abcd")
		peer.expect("")
		if p := peer.bundle(); p.Answer != bearer.Refused || p.Transfer != 1 {
			t.Fatalf("%+v", p)
		}
	})
}

// TestWhatIsNotAcceptableIsRefused covers our reasons for refusals (RFC 9174 §5.2.4). The session continues.
func TestWhatIsNotAcceptableIsRefused(t *testing.T) {
	for _, c := range []struct{ name, input, want string }{
		{"an extension that is critical and not known", "01 03 0000000000000005 00000006 01 8000 0001 aa 0000000000000001 61", "03 05 0000000000000005"},
		{"a transfer length of 7 octets", "01 02 0000000000000005 0000000c 00 0001 0007 00000000000003 0000000000000001 61", "03 05 0000000000000005"},
		{"two transfer lengths", "01 02 0000000000000005 0000001a 00 0001 0008 0000000000000003 00 0001 0008 0000000000000003 0000000000000001 61", "03 04 0000000000000005"},
		{"a transfer over the MRU", "01 02 0000000000000005 0000000d 00 0001 0008 0000000000100001 0000000000000001 61", "03 04 0000000000000005"},
		{"more than the transfer length", "01 03 0000000000000005 0000000d 00 0001 0008 0000000000000001 0000000000000002 6162", "03 04 0000000000000005"},
		{"less than the transfer length", "01 03 0000000000000005 0000000d 00 0001 0008 0000000000000003 0000000000000002 6162", "03 04 0000000000000005"},
		{"a bundle of nothing", "01 03 0000000000000005 00000000 0000000000000000", "03 04 0000000000000005"},
	} {
		bubble.Test(t, func(t *testing.T) {
			peer := newScriptedPeer(t, defaultInit())
			peer.session.peer.Site = 2
			peer.write(c.input)
			peer.expect(c.want)
			// The next one may begin, although the refused one had no END.
			peer.write("01 03 0000000000000006 00000000 0000000000000001 62")
			if p := peer.bundle(); string(p.Data) != "b" {
				t.Errorf("%s: %+v", c.name, p)
			}
			if peer.counters.RefusedHere.Load() != 1 {
				t.Errorf("%s: %d refused", c.name, peer.counters.RefusedHere.Load())
			}
		})
	}
}

func TestSegmentsOfARefusedBundleAreRefusedToo(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		peer := newScriptedPeer(t, defaultInit())
		peer.write("01 02 0000000000000005 00000005 01 8000 0000 0000000000000001 61")
		peer.expect("03 05 0000000000000005")
		peer.write("01 00 0000000000000005 0000000000000001 61")
		peer.expect("03 05 0000000000000005")
		peer.write("01 01 0000000000000005 0000000000000001 61")
		peer.expect("03 05 0000000000000005")
	})
}

// TestWhoDoesNotKeepToTheProtocolIsTurnedAway lists violations that end a session, with the answer that the
// RFC requires.
func TestWhoDoesNotKeepToTheProtocolIsTurnedAway(t *testing.T) {
	for _, c := range []struct{ name, input, want string }{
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
			peer := newScriptedPeer(t, defaultInit())
			peer.sendBundle(1, "x")
			peer.expect("01 03 0000000000000000 00000000 0000000000000001 78")
			peer.mayBeClosed = true
			peer.write(c.input)
			peer.expect(c.want)
			peer.expectEnded(nil)
			if peer.counters.Offences.Load() != 1 {
				t.Errorf("%s: %d offences", c.name, peer.counters.Offences.Load())
			}
		})
	}
}

func TestAnAcknowledgementThatComesTwiceIsRejectedAndNoMore(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		peer := newScriptedPeer(t, defaultInit())
		peer.sendBundle(1, "x")
		peer.expect("01 03 0000000000000000 00000000 0000000000000001 78")
		peer.write("02 03 0000000000000000 0000000000000001 02 03 0000000000000000 0000000000000001")
		peer.expect("06 03 02")
		peer.sendBundle(2, "y")
		peer.expect("01 03 0000000000000001 00000000 0000000000000001 79")
	})
}

func TestKeepalivesGoOutAtTheSmallerIntervalAndSilenceEndsTheSession(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		theirs := defaultInit()
		theirs.Keepalive = 10
		peer := newScriptedPeer(t, theirs)
		time.Sleep(9 * time.Second) // by the clock of the bubble
		peer.expect("")
		time.Sleep(2 * time.Second)
		peer.expect("04")
		peer.write("04")
		time.Sleep(21 * time.Second)
		peer.expect("04 04 05 00 01")
		peer.expectEnded(nil)
		if peer.counters.Stalled.Load() != 1 {
			t.Errorf("%d stalled", peer.counters.Stalled.Load())
		}
	})
}

func TestWhoSaysKeepaliveStays(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		theirs := defaultInit()
		theirs.Keepalive = 10
		peer := newScriptedPeer(t, theirs)
		for range 20 {
			time.Sleep(9 * time.Second)
			peer.write("04")
		}
		select {
		case <-peer.session.Done():
			t.Error("the session ended despite the keepalives")
		default:
		}
	})
}

func TestWithoutKeepalivesNothingIsSaid(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		theirs := defaultInit()
		theirs.Keepalive = 0
		peer := newScriptedPeer(t, theirs)
		time.Sleep(time.Hour)
		peer.expect("")
	})
}

func TestWhoNeverAcknowledgesIsTurnedAway(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		theirs := defaultInit()
		theirs.Keepalive = 0
		peer := newScriptedPeer(t, theirs)
		peer.sendBundle(1, "x")
		time.Sleep(ackLimit + 2*upkeepEvery)
		peer.expect("01 03 0000000000000000 00000000 0000000000000001 78 05 00 01")
		time.Sleep(2 * graceLimit)
		peer.expectEnded(nil)
		if peer.counters.Stalled.Load() != 1 {
			t.Errorf("%d stalled", peer.counters.Stalled.Load())
		}
	})
}

func TestWhoDoesNotReadIsTurnedAway(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		ours, conn := net.Pipe()
		defer conn.Close()
		s := newSession(ours, &Peer{}, defaultInit(), defaultInit())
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
		theirs := defaultInit()
		theirs.Keepalive = 0
		peer := newScriptedPeer(t, theirs)
		peer.mayBeClosed = true
		peer.write("01 03 0000000000000000 00000000 000000000000ffff")
		for range 40 {
			time.Sleep(messageLimit / 30)
			peer.write("61")
		}
		peer.expectEnded(nil)
	})
}

func TestASessionEndsInOrder(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		peer := newScriptedPeer(t, defaultInit())
		peer.write("01 02 0000000000000000 00000000 0000000000000001 61")
		peer.expect("02 02 0000000000000000 0000000000000001")
		peer.write("05 00 03")
		peer.expect("05 01 03") // repeats the reason
		if err := peer.session.SendBundle(bearer.Bundle{Transfer: 1, Data: []byte("x")}); !errors.Is(err, transports.ErrClosed) {
			t.Error("SendBundle after SESS_TERM didn't return ErrClosed:", err)
		}
		peer.write("01 01 0000000000000000 0000000000000001 62") // a transfer in progress may finish
		p := peer.bundle()
		if err := peer.session.SendBundle(bearer.Bundle{Answer: bearer.Taken, Transfer: p.Transfer}); err != nil {
			t.Fatal(err)
		}
		peer.expect("02 01 0000000000000000 0000000000000002")
		peer.expectEnded(nil)
	})
}

func TestABundleThatBeginsAfterTheEndIsRefused(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		peer := newScriptedPeer(t, defaultInit())
		peer.sendBundle(1, "x")
		peer.expect("01 03 0000000000000000 00000000 0000000000000001 78")
		peer.session.Close("test")
		peer.expect("05 00 00")
		peer.write("01 03 0000000000000000 00000000 0000000000000001 61")
		peer.expect("03 06 0000000000000000")
		// The session waits for transfers in progress.
		peer.write("05 01 00 02 03 0000000000000000 0000000000000001")
		if p := peer.bundle(); p.Answer != bearer.Taken {
			t.Errorf("%+v", p)
		}
		peer.expectEnded(nil)
	})
}

// TestAFloodOfSegmentsIsBounded keeps sending while the record accepts nothing.
func TestAFloodOfSegmentsIsBounded(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		peer := newScriptedPeer(t, defaultInit())
		go func() {
			for {
				if _, err := peer.session.ReceiveBundle(t.Context()); err != nil {
					return
				}
			}
		}()
		var all []byte
		for id := range uint64(maxAnswers + 3) {
			all = Segment{Flags: Start | End, Transfer: id, Data: []byte("x")}.Append(all)
		}
		for part := range slices.Chunk(all, 32<<10) {
			if _, err := peer.conn.Write(part); err != nil && !errors.Is(err, io.ErrClosedPipe) {
				t.Fatal(err)
			}
		}
		synctest.Wait()
		peer.session.mu.Lock()
		defer peer.session.mu.Unlock()
		if n := len(peer.session.waiting); n != maxAnswers {
			t.Errorf("%d wait for the record", n)
		}
		if peer.counters.RefusedHere.Load() != 3 {
			t.Errorf("%d refused", peer.counters.RefusedHere.Load())
		}
	})
}
