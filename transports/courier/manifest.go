package courier

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion"
)

// kinds counts what some letters bring, so that nobody drives off with a stick that lacks the SOS.
func kinds(letters []cargo) string {
	items := make(map[fusion.ID]string) // an item may be in several letters
	for _, x := range letters {
		items[x.Cargo.ID] = x.Cargo.Kind
	}
	n := make(map[string]int)
	for _, kind := range items {
		n[kind]++
	}
	return fmt.Sprintf("alerts %d, messages and orders %d, warnings %d, reports %d",
		n["alert"], n["message"], n["warning"], n["report"])
}

// noRoom refuses a stick that can't take a single letter.
func noRoom(needed, room int64) error {
	return fusion.E(fusion.Full, "disk_full", "nothing was written: the stick has room for %s, and %s are needed",
		size(room), size(needed))
}

// TooSmall is the line for people about a stick that hasn't got everything.
func TooSmall(left string, needed, room int64) string {
	return fmt.Sprintf("THE STICK IS TOO SMALL U 盘空间不足: left behind are %s; all of it needs %s, and there was room for %s\n",
		left, size(needed), size(room))
}

// size rounds up, so that a stick with that much room is enough.
func size(octets int64) string {
	if octets < 10<<20 {
		return fmt.Sprintf("%d KB", (octets+1<<10-1)>>10)
	}
	return fmt.Sprintf("%d MB", (octets+1<<20-1)>>20)
}
