package api_test

import (
	"net/url"
	"testing"

	"github.com/guantong-net/guantong/clients/wire"
)

func TestPagesOfSeatsHaveEveryDeviceOnce(t *testing.T) {
	h := patientHouse(t)
	for _, user := range []string{"alice", "bob", "bob"} {
		c := openRaw(t, h, user, "")
		c.say(`{"t":"join","talk":"11001"}`)
		c.until(func(f rawFrame) bool { return f.T == "joined" })
	}
	alice, path := login(t, h, "alice"), "/groups/11001/seats"
	first := listOf[wire.SeatInfo](t, h, alice, path, url.Values{"limit": {"2"}})
	rest := listOf[wire.SeatInfo](t, h, alice, path, url.Values{"limit": {"2"}, "cursor": {first.Next}})
	if len(first.Items) != 2 || len(rest.Items) != 1 || rest.Items[0].Unit != bobUnit || rest.Next != "" {
		t.Errorf("pages %+v and %+v", first, rest)
	}
}
