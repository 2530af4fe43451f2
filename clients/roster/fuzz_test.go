package roster

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
)

func FuzzRead(f *testing.F) {
	for _, s := range []string{"number,name\n2001,张三\n", "\xef\xbb\xbf号码;姓名\n1;a\n", "\xff\xfea\x00,\x00", "number,name\n\"", "number,name\n1,a,b\n"} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		list, err := Read(data, 100, func(int) {})
		if err != nil && fusion.FaultOf(err) != fusion.BadRequest {
			t.Fatalf("%v, want a BadRequest", err)
		}
		if err == nil && list.Len() > 100 {
			t.Fatal("too many rows")
		}
	})
}
