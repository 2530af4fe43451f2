package timeline_test

import (
	"archive/zip"
	"bytes"
	"crypto/ed25519"
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/timeline"
	"github.com/guantong-net/guantong/fusion/timeline/export"
)

// exported returns the files of an export's folder.
func (r review) exported(mask bool) fstest.MapFS {
	var out bytes.Buffer
	x := export.Export{Timeline: r.reader(), Overview: r.overview(), Folder: "review", By: "chief", At: r.Now, Mask: mask,
		Key: ed25519.PrivateKey(r.at.Key), Viewer: fstest.MapFS{"index.html": {Data: []byte("<p>")}}}
	hash := must(x.Write(r.t.Context(), &out))
	z := must(zip.NewReader(bytes.NewReader(out.Bytes()), int64(out.Len())))
	if v := must(export.Verify(z)); v.Hash != hash || len(v.Faults) > 0 {
		r.t.Fatalf("%+v", v)
	}
	folder := make(fstest.MapFS)
	for _, f := range z.File {
		folder[strings.TrimPrefix(f.Name, "review/")] = &fstest.MapFile{Data: must(fs.ReadFile(z, f.Name))}
	}
	return folder
}

func TestAnyChangeOfAnExportIsFound(t *testing.T) {
	p := newProvince(t)
	p.storm()
	r := p.review(p.city)
	r.gather(3)
	whole := r.exported(false)
	if v := must(export.Verify(whole)); v.Manifest.Items != len(stormLines()) ||
		string(whole["files/000001.ogg"].Data) != "speech" {
		t.Fatalf("%+v", v)
	}
	faults := func(change func(fstest.MapFS)) string {
		folder := maps.Clone(whole)
		change(folder)
		v, err := export.Verify(folder)
		if err != nil {
			return err.Error()
		}
		return strings.Join(v.Faults, "; ")
	}
	for name, file := range whole {
		changed := bytes.Clone(file.Data)
		changed[len(changed)/2] ^= 1
		if faults(func(f fstest.MapFS) { f[name] = &fstest.MapFile{Data: changed} }) == "" ||
			faults(func(f fstest.MapFS) { delete(f, name) }) == "" {
			t.Errorf("a change of %s, or its removal, isn't found", name)
		}
	}
	lines := bytes.SplitAfter(whole["data/0-items.js"].Data, []byte("\n"))
	shorter := &fstest.MapFile{Data: bytes.Join(slices.Delete(lines, 2, 3), nil)}
	wantText(t, "a removed item", faults(func(f fstest.MapFS) { f["data/0-items.js"] = shorter }),
		"data/0-items.js was changed: it has 9 of its 10 items")
	wantText(t, "added files", faults(func(f fstest.MapFS) { f["files/9.ogg"], f["files/Thumbs.db"] = shorter, shorter }),
		`"files/9.ogg" was added`)
}

func TestAMaskedExportHasNoMobileNumberInAnyText(t *testing.T) {
	p := newProvince(t)
	for _, number := range []string{"13905781234", "+86 139-0578-1234", "139 0578 1234", "１３９０５７８１２３４", "8613905781234"} {
		p.write(warden, patrol, "请打"+number+"，固话 8061234")
	}
	p.township.Do(command.CallLog,
		state.CallRecord{From: warden, ToDigits: "013905781234", Start: p.now(), Result: "missed"})
	r := p.review(p.township)
	p.township.Do(command.TimelineMarkAdd, state.TimelineMark{Timeline: r.id, At: p.began, Text: "13905781234 没接"})
	for mask, want := range map[bool]int{false: 0, true: 7} {
		var all string
		for _, name := range []string{"data/0-items.js", "data/index.js"} {
			all += string(r.exported(mask)[name].Data)
		}
		got := fmt.Sprint(len(regexp.MustCompile(`\*{4,}`).FindAllString(all, -1)), strings.Count(all, "固话 8061234"))
		wantText(t, "masks, and other numbers", got, fmt.Sprint(want, 5))
	}
}

func TestAnExportCountsTheFilesThatItLacksAndNoAttachmentCanRun(t *testing.T) {
	p := newProvince(t)
	lost, page := p.photo(p.township, "lost"), p.photo(p.township, "<script>")
	page.Name = "../看.html"
	p.write(warden, patrol, "附件", lost, page)
	delete(p.files, lost.Hash)
	folder := p.review(p.township).exported(false)
	wantText(t, "files", []any{must(fs.Glob(folder, "files/*")), must(export.Verify(folder)).Manifest.Absent},
		"[[files/000002.bin] 1]")
}

func TestAMaskedExportHasNoMobileNumberInKeysOrFileNames(t *testing.T) {
	p := newProvince(t)
	const number = "13905781234"
	photo := p.photo(p.township, "photo")
	photo.Name = number + ".jpg"
	p.write(warden, patrol, "", photo)
	p.township.DoAs(fusion.ID{2}, command.RollCallSet, state.RollCall{ID: fusion.ID{2}, Group: patrol, Lines: 1,
		Start: p.now(), Order: "撤离", Called: []state.RollEntry{{Name: number, State: state.RollAnswered, At: p.now()}}})
	r := p.review(p.township)
	if key := r.items(only(timeline.Receipt))[0].Key; !strings.Contains(key, number) {
		t.Fatalf("the key %q has nothing to mask", key)
	}
	for name, f := range r.exported(true) {
		if strings.Contains(name+string(f.Data), number) {
			t.Errorf("%s has the number", name)
		}
	}
}
