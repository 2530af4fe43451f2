package courier_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/transports/courier"
)

func TestOnlyListedMembersPassOnAnUndamagedStick(t *testing.T) {
	writer, member, stranger := newKeys(t), newKeys(t), newKeys(t)
	var stick bytes.Buffer
	w, _ := courier.Party{Self: 1, Authority: writer}.Begin(&stick)
	boxes := map[fusion.Site][]byte{2: member.box.PublicKey().Bytes(), 4: make([]byte, 32)}
	if err := errors.Join(w.ForMembers(boxes), w.Add([]byte("letter")), w.Close()); err != nil {
		t.Fatal(err)
	}
	read := func(self fusion.Site, own keys, file []byte) (int, error) {
		sum, _, err := courier.Party{Self: self, Authority: own,
			Key: func(fusion.Site) (ed25519.PublicKey, error) { return writer.sign.Public().(ed25519.PublicKey), nil },
			PassOn: func(_ context.Context, _ fusion.Site, all [][]byte) (relay.Imported, error) {
				if len(all) != 1 || string(all[0]) != "letter" {
					t.Errorf("%q", all)
				}
				return relay.Imported{Taken: 1}, nil
			}}.Read(t.Context(), bytes.NewReader(file))
		return sum.Passed, err
	}
	if n, err := read(2, member, stick.Bytes()); n != 1 || err != nil {
		t.Errorf("the member passes %d on: %v", n, err)
	}
	for _, claimed := range []fusion.Site{2, 3} {
		if n, _ := read(claimed, stranger, stick.Bytes()); n != 0 {
			t.Errorf("a stranger reads it as site %d", claimed)
		}
	}
	for at := 0; at < stick.Len(); at += 7 {
		damaged := bytes.Clone(stick.Bytes())
		damaged[at] ^= 1
		if _, err := read(2, member, damaged); err == nil {
			t.Errorf("damage at %d isn't noticed", at)
		}
	}
}

func TestOnlyAFileWithNewsTellsItsDate(t *testing.T) {
	writer, reader, written := newKeys(t), newKeys(t), time.UnixMilli(946684800e3)
	var stick bytes.Buffer
	w, _ := courier.NewWriter(&stick, 1, writer.sign, fusion.ID{1}, written.UnixMilli())
	if err := errors.Join(w.For(2, reader.box.PublicKey().Bytes()), w.Add([]byte("letter")), w.Close()); err != nil {
		t.Fatal(err)
	}
	for got, want := range map[*relay.Imported]time.Time{{Taken: 1}: written, {Known: 1}: {}} {
		var told time.Time
		_, _, err := courier.Party{Self: 2, Authority: reader,
			Key:    func(fusion.Site) (ed25519.PublicKey, error) { return writer.sign.Public().(ed25519.PublicKey), nil },
			Import: func(context.Context, fusion.Site, [][]byte) (relay.Imported, error) { return *got, nil },
			Dated:  func(_ fusion.Site, at time.Time) { told = at },
		}.Read(t.Context(), bytes.NewReader(stick.Bytes()))
		if err != nil || !told.Equal(want) {
			t.Errorf("after %+v it tells %v: %v", got, told, err)
		}
	}
}

func TestARefusedFileIsSearchedForCallsOnlyIfATerminalHasWrittenIt(t *testing.T) {
	writer, above, home := newKeys(t), newKeys(t), newKeys(t)
	cutOut := errors.New("cut out")
	for from, want := range map[fusion.Site]string{fusion.Number(20811).Terminal(): "SOS", 3: ""} {
		var stick bytes.Buffer
		w, _ := courier.Party{Self: from, Authority: writer}.Begin(&stick)
		if err := errors.Join(w.For(1, above.box.PublicKey().Bytes()), w.Add([]byte("copy")),
			w.For(2, home.box.PublicKey().Bytes()), w.Add([]byte("SOS")), w.Close()); err != nil {
			t.Fatal(err)
		}
		heard := ""
		_, _, err := courier.Party{Self: 2, Authority: home,
			Key:  func(fusion.Site) (ed25519.PublicKey, error) { return nil, cutOut },
			Hear: func(_ fusion.Site, all [][]byte) int { heard += string(bytes.Join(all, nil)); return len(all) },
		}.Read(t.Context(), &stick)
		if !errors.Is(err, cutOut) || heard != want {
			t.Errorf("of %d, the site hears %q: %v", from, heard, err)
		}
	}
}
