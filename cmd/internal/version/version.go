package version

import "runtime/debug"

// Of returns linked, the version set by a linker flag. If that is empty, it returns the module version from
// the build information: a tag, or the commit and its time.
func Of(linked string) string {
	if linked != "" {
		return linked
	}
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" && info.Main.Version != "(devel)" {
		return info.Main.Version
	}
	return "dev" // built outside git
}
