// Package apps applies the commands of Mumble apps, and of the keys with which cameras and drones send streams.
package apps
