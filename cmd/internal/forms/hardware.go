package forms

import (
	"io/fs"
	"path"
	"regexp"
	"strings"
)

var (
	isPort  = regexp.MustCompile(`^/dev/(serial/by-(id|path)/[^/*?\[\\.][^/*?\[\\]*|tty(S|AMA|USB|ACM)\d+)$`).MatchString
	isSound = regexp.MustCompile(`^plughw:CARD=[\w-]+$`).MatchString
)

// Ports lists the serial ports below a machine's root, the names that outlast a restart first. It opens none, since
// that would key some transmitters.
func Ports(root fs.FS) []string {
	list := []string{}
	for _, pattern := range []string{"dev/serial/by-id/*", "dev/serial/by-path/*", "dev/ttyUSB*", "dev/ttyACM*", "dev/ttyAMA*", "dev/ttyS*"} {
		found, _ := fs.Glob(root, pattern) // the patterns are valid
		for _, name := range found {
			// Linux makes ttyS0 to ttyS31 whether or not there is a chip.
			chip, _ := fs.ReadFile(root, path.Join("sys/class/tty", path.Base(name), "type"))
			if isPort("/"+name) && strings.TrimSpace(string(chip)) != "0" {
				list = append(list, "/"+name)
			}
		}
	}
	return list
}

// Sounds lists the sound cards below a machine's root, as ALSA names them.
func Sounds(root fs.FS) []string {
	list := []string{}
	found, _ := fs.Glob(root, "proc/asound/card[0-9]*/id")
	for _, name := range found {
		id, _ := fs.ReadFile(root, name)
		if card := "plughw:CARD=" + strings.TrimSpace(string(id)); isSound(card) {
			list = append(list, card)
		}
	}
	return list
}
