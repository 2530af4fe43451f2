package satphone_test

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports/satphone"
)

// station is a phone with an emulated modem, and a switchboard that records what it is told.
type station struct {
	*satphone.Phone
	modem *peer.ATModem
	stop  func()

	mu          sync.Mutex
	texts       []string
	refuse      bool // texts fail for now
	errBySender map[string]error
	events      []string
	incoming    chan switchboard.Line
	far         chan net.Conn // the other end of the audio port
	cable       io.Closer
}

// otherPIN is the PIN of a card for which the phone is configured with a wrong one.
const otherPIN = "9999"

func newStation(t *testing.T, q peer.ATQuirks, waiting ...satphone.Message) *station {
	t.Helper()
	s := &station{modem: peer.NewATModem(q), incoming: make(chan switchboard.Line, 1), far: make(chan net.Conn, 1)}
	last, pin := byte(0), q.PIN
	if pin == otherPIN {
		pin = "1234"
	}
	s.Phone = satphone.New(satphone.Config{
		Name: "sat", PIN: pin, Events: s, Incoming: s,
		Open: func(context.Context) (io.ReadWriteCloser, error) {
			host, end := peer.SerialPair()
			s.mu.Lock()
			s.cable = host
			s.mu.Unlock()
			go func() { _ = s.modem.Serve(end) }()
			return host, nil
		},
		Sound: func(context.Context) (satphone.Sound, error) {
			host, end := net.Pipe()
			s.far <- end
			return host, nil
		},
		Message: func(_ context.Context, from, text string, _ time.Time) error {
			s.mu.Lock()
			defer s.mu.Unlock()
			if s.refuse {
				return errors.New("no quorum and no disk")
			}
			if err := s.errBySender[from]; err != nil {
				return err
			}
			s.texts = append(s.texts, from+": "+text)
			return nil
		},
		NewID: func() fusion.ID { last++; return fusion.ID{last} },
	})
	for _, m := range waiting {
		if err := s.Send(m); err != nil {
			t.Fatal(err)
		}
	}
	s.stop = leaks.New(t).Run(s.Run)
	return s
}

func (s *station) note(e string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.events = append(s.events, e)
}

func (s *station) Incoming(l switchboard.Line, _ string) { s.incoming <- l }
func (s *station) Held(switchboard.Line, bool)           {}
func (s *station) Transfer(switchboard.Line, string)     {}
func (s *station) Answered(_ switchboard.Line, early bool) {
	s.note(map[bool]string{true: "rings", false: "answered"}[early])
}
func (s *station) Ended(_ switchboard.Line, c switchboard.Cause) { s.note("ended " + string(c)) }

func (s *station) got() (texts, events string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Join(s.texts, "|"), strings.Join(s.events, " ")
}

func TestTextsAreSentAndReceived(t *testing.T) {
	for name, q := range map[string]peer.ATQuirks{"a good modem": {}, "one that echoes": {Echo: true}, "one with a PIN": {PIN: "1234"}} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				long := strings.Repeat("山早村堰塞湖水位上涨，", 12)
				done, delivered := make(chan error, 2), make(chan bool, 2)
				text := func(text string, level fusion.Precedence) satphone.Message {
					return satphone.Message{To: "13900001111", Text: text, Level: level, Done: func(err error) { done <- err }, Delivered: func(ok bool) { delivered <- ok }}
				}
				s := newStation(t, q, text("later", fusion.Routine), text(long, fusion.Flash))
				defer s.stop()
				time.Sleep(30 * time.Second)
				synctest.Wait()
				sent := s.modem.Sent()
				if len(sent) != 2 || sent[0].Text != long || sent[0].Segments != 2 || sent[1].Text != "later" || len(done) != 2 || len(delivered) != 2 || !<-delivered {
					t.Errorf("%+v, %d done, %d delivered: %+v", sent, len(done), len(delivered), s.Status())
				}
				if err := s.modem.Text("13900001111", "收到，"+long); err != nil {
					t.Fatal(err)
				}
				time.Sleep(30 * time.Second)
				if texts, _ := s.got(); texts != "13900001111: 收到，"+long || s.modem.Stored() != 0 {
					t.Errorf("%q came, %d are on the card", texts, s.modem.Stored())
				}
			})
		})
	}
}

func TestTextStaysOnTheCardUntilAccepted(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newStation(t, peer.ATQuirks{})
		defer s.stop()
		s.refuse = true
		if err := s.modem.Text("139", "救命"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		s.mu.Lock()
		s.refuse = false
		s.mu.Unlock()
		if s.modem.Stored() != 1 {
			t.Error("a text that wasn't accepted was deleted from the card")
		}
		if err := s.modem.Text("139", strings.Repeat("水", 150), 1); err != nil { // its second part is lost
			t.Fatal(err)
		}
		time.Sleep(50 * time.Second)
		if texts, _ := s.got(); texts != "139: 救命" {
			t.Errorf("%q came", texts)
		}
		time.Sleep(40 * time.Minute)
		if texts, _ := s.got(); texts != "139: 救命|139: "+strings.Repeat("水", 67)+"…"+strings.Repeat("水", 16) || s.modem.Stored() != 0 {
			t.Errorf("%q came", texts)
		}
	})
}

func TestTextsAreFoundInEveryMemory(t *testing.T) {
	for name, q := range map[string]peer.ATQuirks{"in itself": {Memory: "ME"}, "in its only memory": {Memory: "ME", OneMemory: true}, "on the card": {OneMemory: true}} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				s := newStation(t, q)
				defer s.stop()
				if err := s.modem.Text("138", "水位上涨"); err != nil { // before the phone listens
					t.Fatal(err)
				}
				time.Sleep(time.Minute)
				if err := s.modem.Text("139", strings.Repeat("水", 100)); err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Second)
				if texts, _ := s.got(); texts != "138: 水位上涨|139: "+strings.Repeat("水", 100) || s.modem.Stored() != 0 {
					t.Errorf("%q came, %d are kept", texts, s.modem.Stored())
				}
			})
		})
	}
}

func TestAnyNetworkIsEnoughForTexts(t *testing.T) {
	for _, c := range []struct {
		networks map[string]string
		want     satphone.Condition
	}{
		{map[string]string{"CREG": "6"}, satphone.Ready},
		{map[string]string{"CREG": "2", "CEREG": "1"}, satphone.Ready},
		{map[string]string{"CREG": "3", "CEREG": "4", "CGREG": "5"}, satphone.Ready},
		{map[string]string{"CREG": "2", "CEREG": "2", "CGREG": "0"}, satphone.Searching},
		{map[string]string{"CREG": "8"}, satphone.Searching}, // emergency calls only
	} {
		bubble.Test(t, func(t *testing.T) {
			s := newStation(t, peer.ATQuirks{Networks: c.networks}, satphone.Message{To: "139", Text: "x"})
			defer s.stop()
			time.Sleep(10 * time.Second)
			if got, sent := s.Status().Condition, len(s.modem.Sent()); got != c.want || (sent == 1) != (c.want == satphone.Ready) {
				t.Errorf("%v: %s, %d sent", c.networks, got, sent)
			}
		})
	}
}

func TestRefusedTextDoesNotDelayOthers(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newStation(t, peer.ATQuirks{})
		defer s.stop()
		s.errBySender = map[string]error{
			"10001": fusion.E(fusion.NotAllowed, "stranger", ""), // permanent
			"10002": errors.New("a defect of ours"),              // temporary
		}
		for _, from := range []string{"10001", "10002", "139"} {
			if err := s.modem.Text(from, "救命"); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(time.Minute)
		if texts, _ := s.got(); texts != "139: 救命" || s.modem.Stored() != 1 || s.Status().Refused != 1 {
			t.Errorf("%q came, %d are on the card: %+v", texts, s.modem.Stored(), s.Status())
		}
	})
}

func TestPhoneRecoversAfterAHangOrRestart(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newStation(t, peer.ATQuirks{PIN: "1234", Network: 3 * time.Second})
		defer s.stop()
		time.Sleep(10 * time.Second)
		s.modem.Change(func(q *peer.ATQuirks) { q.Hung = true })
		if err := s.Send(satphone.Message{To: "139", Text: "水位上涨"}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(5 * time.Minute)
		if sent := s.modem.Sent(); len(sent) != 1 || s.Status().Resets == 0 || s.Status().Condition != satphone.Ready {
			t.Errorf("after it hung: %+v, %+v", sent, s.Status())
		}
		if err := s.Send(satphone.Message{To: "139", Text: "再次上涨"}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		s.modem.Restart() // while it is sending the message
		time.Sleep(5 * time.Minute)
		if sent := s.modem.Sent(); len(sent) < 2 || sent[len(sent)-1].Text != "再次上涨" || s.Status().Condition != satphone.Ready {
			t.Errorf("after a restart: %+v, %+v", sent, s.Status())
		}
	})
}

func TestUnansweredTextDoesNotDelayOthers(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newStation(t, peer.ATQuirks{Swallow: "13900001111"}, satphone.Message{To: "13900001111", Text: "水位上涨", Level: fusion.Flash}, satphone.Message{To: "13900002222", Text: "向高处转移", Level: fusion.Routine})
		defer s.stop()
		time.Sleep(3 * time.Minute)
		if sent := s.modem.Sent(); len(sent) != 1 || sent[0].To != "13900002222" {
			t.Errorf("%+v, %+v", sent, s.Status())
		}
		s.modem.Change(func(q *peer.ATQuirks) { q.Swallow = "" })
		time.Sleep(5 * time.Minute)
		if sent := s.modem.Sent(); len(sent) != 2 || s.Status().Waiting != 0 {
			t.Errorf("the first was forgotten: %+v, %+v", sent, s.Status())
		}
	})
}

func TestWrongPINIsTriedOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newStation(t, peer.ATQuirks{PIN: otherPIN})
		defer s.stop()
		time.Sleep(10 * time.Minute)
		if n := s.modem.WrongPINs(); n != 1 || s.Status().Condition != satphone.Cardless {
			t.Errorf("%d wrong PINs: %+v", n, s.Status())
		}
	})
}

func TestExpiredTextIsReported(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		results := make(chan error, 1)
		s := newStation(t, peer.ATQuirks{PIN: otherPIN}, satphone.Message{To: "139", Text: "水", Expires: time.Now().Add(time.Hour), Done: func(err error) { results <- err }})
		defer s.stop()
		time.Sleep(61 * time.Minute)
		select {
		case err := <-results:
			if !errors.Is(err, satphone.ErrExpired) {
				t.Error(err)
			}
		default:
			t.Error("Done wasn't called for the expired text")
		}
	})
}

func TestFullQueueAcceptsAMoreUrgentMessage(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newStation(t, peer.ATQuirks{NoNetwork: true})
		defer s.stop()
		results := make(chan error, 256)
		routine := satphone.Message{To: "139", Text: "菜", Level: fusion.Routine, Done: func(err error) { results <- err }}
		for range 256 {
			if err := s.Send(routine); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.Send(routine); !errors.Is(err, satphone.ErrFull) {
			t.Error("a full queue accepted another routine text:", err)
		}
		if err := s.Send(satphone.Message{To: "139", Text: "堤", Level: fusion.Flash}); err != nil {
			t.Fatal(err)
		}
		if len(results) != 1 || !errors.Is(<-results, satphone.ErrFull) || s.Status().Waiting != 256 {
			t.Errorf("no routine text was evicted: %+v", s.Status())
		}
		time.Sleep(time.Minute) // the phone has noticed that there is no network
		s.modem.Change(func(q *peer.ATQuirks) { q.NoNetwork = false })
		time.Sleep(time.Minute)
		if sent := s.modem.Sent(); len(sent) == 0 || sent[0].Text != "堤" {
			t.Errorf("the urgent text wasn't sent first: %+v", s.Status())
		}
	})
}

func TestTemporaryAndFinalRefusals(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newStation(t, peer.ATQuirks{Refuse: 332}) // a time-out: it is tried again
		defer s.stop()
		done := make(chan error, 1)
		if err := s.Send(satphone.Message{To: "139", Text: "x", Done: func(err error) { done <- err }}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		if len(done) != 0 {
			t.Error("the text was given up after a temporary refusal:", <-done)
		}
		s.modem.Change(func(q *peer.ATQuirks) { q.Refuse = 1 }) // there is no such number
		time.Sleep(5 * time.Minute)
		if err := <-done; !errors.Is(err, satphone.ErrRefused) {
			t.Error(err)
		}
		if err := s.Send(satphone.Message{To: "139;ATD1", Text: "x"}); !errors.Is(err, satphone.ErrText) {
			t.Error("a number with a command in it:", err)
		}
	})
}
