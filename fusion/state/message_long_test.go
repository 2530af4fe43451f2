package state_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// upgradeTo brings a site to a version in single steps, as upgrades do.
func (s *site) upgradeTo(version uint32) {
	for v := must[uint32](s.t)(s.view().ClusterVersion()) + 1; v <= version; v++ {
		s.do(command.VersionRaise, state.VersionChange{Version: v})
	}
}

func TestTheLimitOfATextIsInCharacters(t *testing.T) {
	s := sampleSite(t)
	s.upgradeTo(5)
	m := messageTo(10002)
	m.Text = strings.Repeat("汛", state.MaxText)
	s.refused("bad_text", command.MessagePost, m) // some nodes may still run the previous release
	s.upgradeTo(6)
	for _, character := range []string{"a", "汛", "𬭎"} {
		m.Text = strings.Repeat(character, state.MaxText)
		s.do(command.MessagePost, m)
		m.Text += character
		s.refused("bad_text", command.MessagePost, m)
	}
	m.Text = "北堤\x00"
	s.refused("bad_text", command.MessagePost, m)
}

func TestAFileMayHaveAnyNameOfAFileSystem(t *testing.T) {
	s := sampleSite(t)
	s.upgradeTo(5)
	file := state.Attachment{Hash: fmt.Sprintf("sha256:%064x", 7), Name: strings.Repeat("山", 83) + ".jpeg", Type: "image/jpeg", Size: 1}
	s.refused("bad_name", command.FileStored, file)
	s.upgradeTo(6)
	s.do(command.FileStored, file)
	m := messageTo(10002)
	m.Attachments = []state.Attachment{file}
	id := s.do(command.MessagePost, m)
	if got := must[state.Message](t)(s.view().Message(id)); got.Attachments[0].Name != file.Name {
		t.Errorf("%q", got.Attachments[0].Name)
	}
	file.Name += "xx"
	s.refused("bad_name", command.FileStored, file)
}

// The message waits until that site is upgraded, instead of being refused there.
func TestALongMessageWaitsAtASiteOfAnOlderRelease(t *testing.T) {
	a, b := federated(t, 1, 2), federatedV1(t, 2, 1)
	b.upgradeTo(5)
	share(a, 2)
	m := messageTo(10100)
	m.Text = strings.Repeat("汛", 3000)
	id := a.do(command.MessagePost, m)
	exchange(a, b)
	if _, err := b.view().Message(id); err == nil {
		t.Error("the long message was accepted, though a node may still run the previous release")
	}
	b.upgradeTo(6)
	if got := must[state.Message](t)(b.view().Message(id)); got.Text != m.Text {
		t.Errorf("%d octets", len(got.Text))
	}
}

// The file arrives with a shorter name.
func TestAFileOfALongNameArrivesAtASiteOfAnOlderRelease(t *testing.T) {
	a, b := federated(t, 1, 2), federatedV1(t, 2, 1)
	b.upgradeTo(5)
	share(a, 2)
	m := messageTo(10100)
	m.Attachments = []state.Attachment{{Hash: fileHash('c'), Name: strings.Repeat("汛", 60) + ".docx", Type: "application/msword", Size: 9}}
	a.do(command.FileStored, m.Attachments[0])
	id := a.do(command.MessagePost, m)
	exchange(a, b)
	got := must[state.Message](t)(b.view().Message(id)).Attachments
	if want := strings.Repeat("汛", 41) + ".docx"; len(got) != 1 || got[0].Name != want {
		t.Errorf("%+v, want %q", got, want)
	}
}

// A node with the previous release would stop at these commands.
func TestListsOfPeopleWaitForEveryNode(t *testing.T) {
	m := state.New()
	for _, typ := range []command.Type{command.PeopleImport, command.SheetsPrinted} {
		if since := m.Since(command.Command{Type: typ}); since != 6 {
			t.Errorf("command %d is proposed at cluster version %d", typ, since)
		}
	}
}
