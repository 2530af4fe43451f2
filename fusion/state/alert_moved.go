package state

import "math"

// MovedTo reports whether a later location of its caller is clearly away from an alert's place. Other alerts than
// those of a person's own key tell of a place where the sender needn't be.
func (a Alert) MovedTo(f Fix) bool {
	const (
		metresPerDegree = 111e3
		scatter         = 100 // metres
	)
	isOwnKey := a.isFrom("phone ", "user ", terminalDevice, radioPrefix)
	if !isOwnKey || a.Lat == nil || a.Lon == nil || f.Unit != a.Unit || f.At <= max(a.Raised, a.Pressed) {
		return false
	}
	degrees := math.Hypot(f.Lat-*a.Lat, (f.Lon-*a.Lon)*math.Cos(f.Lat*math.Pi/180))
	return degrees*metresPerDegree > scatter+f.Accuracy
}

// Following puts an alert at its caller's last location, if they have moved or it has no place, and says so.
func (a Alert) Following(f Fix) Alert {
	const maxAge = Millis(3600e3)
	switch {
	case a.MovedTo(f):
		a.Lat, a.Lon, a.Text = &f.Lat, &f.Lon, "（求救后已移动，位置取自最后一次定位）"+a.Text
	case (a.Lat == nil || a.Lon == nil) && f.At >= a.Raised-maxAge:
		a.Lat, a.Lon, a.Text = &f.Lat, &f.Lon, "（位置取自最后一次定位）"+a.Text
	}
	return a
}
