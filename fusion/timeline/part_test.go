package timeline

import (
	"strings"
	"testing"
)

func FuzzAListOfAnotherSiteSpeaksOnlyForThatSite(f *testing.F) {
	f.Add([]byte(`{"key":"a","site":1,"kind":"speech","at":5,"known":5,"files":[{"ref":"file:00"},{"ref":"7"}]}`))
	f.Add([]byte(`{"kind":"position","at":1,"relayed":true}{"kind":"log"}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		list, _ := decodeList(data, 3, hashPrefix+"ab")
		for _, x := range list {
			if x.Site != 3 || x.Known != 0 || x.Relayed || x.At <= 0 {
				t.Fatalf("%+v", x)
			}
			for _, file := range x.Files {
				if file.Ref != "" && !strings.HasPrefix(file.Ref, "part:ab:") {
					t.Fatalf("it names %q", file.Ref)
				}
			}
		}
	})
}
