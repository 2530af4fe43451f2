// Package notices applies the commands of warnings and call lists: whom they list, what has reached each person, and what
// the sites tell one another of that. Duty rosters are here too, since they say who is called.
package notices
