// Package admission lets a storm of returning phones in at the rate that the node can serve, and says when the node
// is overloaded. Package api uses it; see "Storms" in its DESIGN.md. The gateways for apps use its Lobby.
package admission
