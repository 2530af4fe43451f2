package version

import (
	"cmp"
	"runtime/debug"
	"strings"
)

// Release is the number of the release that this source is, or will become.
const Release = "0.5"

// Of returns the release's number and the build, such as "0.4+f2f1f1fdb". It is one word, since scripts make file
// names of it. The build is linked, which a linker flag sets, or else the module's version: a tag, or the commit
// and its time.
func Of(linked string) string {
	build := cmp.Or(linked, moduleVersion())
	tag := strings.TrimPrefix(build, "v")
	if tag == Release || strings.HasPrefix(tag, Release+".") {
		return tag
	}
	return Release + "+" + build
}

func moduleVersion() string {
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" && info.Main.Version != "(devel)" {
		return info.Main.Version
	}
	return "dev" // built outside git
}
