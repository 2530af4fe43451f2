package floating_test

import (
	"net"
	"testing"

	"github.com/guantong-net/guantong/cluster/floating"
)

func TestANodeWithoutAQuorumTakesOnlyAFreeAddress(t *testing.T) {
	var standsIn, answers bool
	c := floating.Claim{
		Leads: func() bool { return false }, StandsIn: func() bool { return standsIn }, Answers: func() bool { return answers },
	}
	for _, step := range []struct {
		what                    string
		standsIn, answers, want bool
	}{
		{"a follower", false, false, false},
		{"parted from a leader that has it", true, true, false},
		{"the leader has died", true, false, true},
		{"it answers there itself", true, true, true},
		{"a leader is back", false, true, false},
		{"parted again", true, true, false},
	} {
		if standsIn, answers = step.standsIn, step.answers; c.Holds() != step.want {
			t.Errorf("%s: holds %t", step.what, !step.want)
		}
	}
}

func TestAHostAnswersAlsoIfItsPortIsClosed(t *testing.T) {
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	open := floating.Answers(t.Context(), l.Addr().String())
	if _ = l.Close(); !open || !floating.Answers(t.Context(), l.Addr().String()) {
		t.Error("the host counts as absent")
	}
}
