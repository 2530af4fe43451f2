// Package scene is the drill "run scene": pictures and calls between a township and the province, vehicles that
// find each other, and a field terminal whose site has died.
package scene
