package trunk370

import (
	"fmt"
	"strings"
	"testing"
)

func TestAMasterDoesNotHideTwoRepeatersWithOneNumber(t *testing.T) {
	c := Settings{Systems: []SystemSettings{{By: "repeater", ID: 7}, {By: "master", ID: 7}, {By: "repeater", ID: 7}}}
	if got := fmt.Sprint(c.Check()); !strings.Contains(got, "two repeaters") {
		t.Error(got)
	}
}
