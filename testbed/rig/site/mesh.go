package site

import (
	"context"
	"fmt"
)

// meshDevice is the interface of a node's mesh radio, and the bridge between all of those.
const meshDevice = "mesh0"

// JoinMesh switches on the mesh radio of a node with Config.Mesh. It gets an address that no other site knows.
func (n *Node) JoinMesh(ctx context.Context) error {
	w, i := n.site.net, n.place()
	if w == nil {
		return errOneNetwork
	}
	var lines []string
	if !w.mesh {
		w.mesh, lines = true, []string{"link add " + meshDevice + " up type bridge mcast_snooping 0"}
	}
	return w.ipAll(ctx, append(lines,
		fmt.Sprintf("link add radio%d up master %s type veth peer name %[2]s netns %s", i, meshDevice, w.name(i)),
		fmt.Sprintf("-n %s address add 10.99.0.%d/24 dev %s", w.name(i), i+1, meshDevice),
		fmt.Sprintf("-n %s link set %s up", w.name(i), meshDevice)))
}
