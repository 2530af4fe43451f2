package apply_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestTheLimitOfATextIsInCharacters(t *testing.T) {
	s := sampleSite(t)
	m := messageTo(10002)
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
	file := state.Attachment{Hash: fmt.Sprintf("sha256:%064x", 7), Name: strings.Repeat("山", 83) + ".jpeg", Type: "image/jpeg", Size: 1}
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

// The file arrives with a shorter name.
func TestAFileOfALongNameArrivesAtAnotherSite(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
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
