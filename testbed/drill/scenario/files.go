package scenario

import "embed"

//go:embed files/*.yaml
var files embed.FS

// Builtin returns the file of a scenario that comes with the drill.
func Builtin(name string) ([]byte, error) { return files.ReadFile("files/" + name + ".yaml") }
