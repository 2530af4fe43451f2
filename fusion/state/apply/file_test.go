package apply_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

func TestTheFilesOfACommandAreFoundInABatchToo(t *testing.T) {
	newCommand := func(k command.Type, payload any) command.Command {
		cmd, err := command.New(k, fusion.ID{1}, 1, 1, "x", payload)
		if err != nil {
			t.Fatal(err)
		}
		return cmd
	}
	m := newCommand(command.MessagePost, state.Message{Attachments: []state.Attachment{{Hash: "a"}, {Hash: "b"}, {Hash: "a"}}})
	b := newCommand(command.BurstIndex, state.Burst{File: "c"})
	f := newCommand(command.FileStored, state.Attachment{Hash: "b"})
	names, err := rulebook.Current.FilesOf(newCommand(command.Batch, state.BatchChange{Commands: []command.Command{m, b, f, newCommand(command.UnitSet, state.Unit{})}}))
	if err != nil || !slices.Equal(names, []string{"a", "b", "c"}) {
		t.Error(names, err)
	}
	m.Payload = []byte{0xff}
	if _, err := rulebook.Current.FilesOf(m); err == nil {
		t.Error("FilesOf accepted a corrupt payload")
	}
}
