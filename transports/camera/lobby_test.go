package camera

import (
	"net"
	"slices"
	"testing"
)

func TestTheBusiestAddressMakesRoomInTheLobby(t *testing.T) {
	var l Lobby
	var evicted []int
	enter := func(host byte, n int) func() {
		return l.Enter(&net.TCPAddr{IP: net.IPv4(192, 0, 2, host), Port: n}, func() { evicted = append(evicted, n) })
	}
	enter(1, 0) // a slow drone
	enter(2, 1)()
	for n := 2; n < LobbySize+3; n++ {
		enter(2, n)
	}
	if !slices.Equal(evicted, []int{2, 3}) {
		t.Errorf("evicted: %v", evicted)
	}
}
