package api

import "testing"

// The audit log needs the exact address. Limits apply to a subscriber, who may have many IPv6 addresses.
func TestASourceIsAMachineForTheAuditAndASubscriberForLimits(t *testing.T) {
	for _, c := range []struct{ remote, address, source string }{
		{"192.0.2.7:5000", "192.0.2.7", "192.0.2.7"},
		{"[::ffff:192.0.2.7]:5000", "192.0.2.7", "192.0.2.7"},
		{"[2001:db8:1:2:3:4:5:6]:5000", "2001:db8:1:2:3:4:5:6", "2001:db8:1:2::"},
		{"[fe80::1%eth0]:5000", "fe80::1", "fe80::"},
		{"[::1]:5000", "::1", "::"},
		{"@", "unknown", "unknown"},
	} {
		if a, s := addressOf(c.remote), sourceOf(c.remote); a != c.address || s != c.source {
			t.Errorf("%s: address %q, source %q; want %q, %q", c.remote, a, s, c.address, c.source)
		}
	}
}
