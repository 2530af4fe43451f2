package radio

import (
	"cmp"
	"strconv"
	"strings"
)

// nameSeparator separates the channel's name from the caller's.
const nameSeparator = " · "

// callerName names a caller for the groups. The channel comes first, since a radio's own name is only a
// claim.
func callerName(channel string, c Call) string {
	if who := c.Who(); who != "" {
		return channel + nameSeparator + who
	}
	return channel
}

// named puts the name of a radio's owner in the place of its alias.
func (c *Channel) named(call Call) Call {
	if c.deps.Owner != nil && call.Unit != 0 {
		owner := c.deps.Owner(cmp.Or(c.cfg.Gateway, c.cfg.Name), strconv.FormatUint(uint64(call.Unit), 10))
		call.Name = cmp.Or(owner, call.Name)
	}
	return call
}

// Caller splits the name of a talker on a radio into the channel and the radio's number and alias. ok is
// false for other names.
func Caller(name string) (channel string, c Call, ok bool) {
	i := strings.LastIndex(name, nameSeparator)
	if i < 0 {
		return "", c, false
	}
	channel, number := name[:i], name[i+len(nameSeparator):]
	if j := strings.LastIndexByte(number, ' '); j >= 0 {
		c.Name, number = number[:j], number[j+1:]
	}
	n, err := strconv.ParseUint(number, 10, 32)
	if err != nil || n == 0 {
		return "", Call{}, false
	}
	c.Unit = uint32(n)
	return channel, c, true
}

// Alias shortens a caller's name for the display of a radio: the number comes first and the channel last,
// since the end may be cut off.
func Alias(channel string, c Call) string {
	return strings.Join(strings.Fields(strconv.FormatUint(uint64(c.Unit), 10)+" "+c.Name+" "+channel), " ")
}
